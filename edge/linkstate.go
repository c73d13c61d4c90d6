package edge

import (
	"context"
	"fmt"
	"log/slog"
	"time"

	"github.com/causeway-sync/causeway/internal/service"
	"github.com/causeway-sync/causeway/protocol"
)

// currentState returns the state of the link as the status shows it.
func (l *coreLink) currentState() service.LinkStatus {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.state
}

// attachedTo names the core node that the edge is attached to, empty for none.
func (l *coreLink) attachedTo() string {
	if state := l.currentState(); state.State == "attached" {
		return state.Core
	}
	return ""
}

func (l *coreLink) attachedCores() []string {
	if core := l.attachedTo(); core != "" {
		return []string{core}
	}
	return nil
}

func (l *coreLink) linkUp(server string) {
	if l.identity != nil {
		l.identity.news.linkUp()
	}
	l.setState(service.LinkStatus{State: "connecting", Core: server})
	l.sync.Input(context.Background(), protocol.LinkUp{Core: server})
}

func (l *coreLink) linkDown(err error) {
	now := time.Now().UTC()
	l.setState(service.LinkStatus{State: "down", LastSeen: &now})
	tellLinkDown(l.log, err)
	l.absences.begin(time.Now(), linkLoss(err))
	l.lostAt(now)
	if l.pilot != nil {
		l.pilot.LinkLost()
	}
	l.sync.Input(context.Background(), protocol.LinkDown{})
}

// lostAt notes when the core was lost, and returns the time that was noted before. The first loss since the last
// attach counts. The zero time clears the note.
func (l *coreLink) lostAt(now time.Time) (before time.Time) {
	l.mu.Lock()
	defer l.mu.Unlock()
	before = l.lost
	if now.IsZero() || before.IsZero() {
		l.lost = now
	}
	return before
}

// tellAttached logs an attach, and how long the node was without the core.
func tellAttached(log *slog.Logger, f protocol.AttachGranted, lost, now time.Time) {
	what := []slog.Attr{slog.String("core", f.Core), slog.Int("stores", f.Stores), slog.Int("required", f.Required)}
	if without := now.Sub(lost).Round(time.Second); !lost.IsZero() && without > 0 {
		what = append(what, slog.Duration("without", without))
	}
	log.LogAttrs(context.Background(), slog.LevelInfo, "attached", what...)
}

// tellLinkDown logs why the link is down: it was lost, or, without an error, this node
// closed it, to end or for a better core node.
func tellLinkDown(log *slog.Logger, err error) {
	if err == nil {
		log.Info("link to the core closed by this node")
		return
	}
	log.Warn("link to the core lost; writes are kept here and sent later", slog.Any("error", err))
}

// tellAttachFailed logs a failed attach. It has no code if the core node did not answer.
func tellAttachFailed(log *slog.Logger, level slog.Level, f protocol.AttachFailed) {
	why := []slog.Attr{slog.String("core", f.Core)}
	if f.Code != 0 {
		why = append(why, slog.String("code", f.Code.String()))
	}
	log.LogAttrs(context.Background(), level, "attach failed", append(why, slog.String("detail", f.Detail))...)
}

// onFact acts on what the sync has noticed. The sync loop calls it.
func (l *coreLink) onFact(f protocol.Fact) {
	switch f := f.(type) {
	case protocol.AttachGranted:
		if !l.shared.Has(l.cfg.Node, time.Now()) {
			tellAttached(l.log, f, l.lostAt(time.Time{}), time.Now())
		}
		l.notReady = time.Time{}
		l.absences.end(time.Now())
		l.node.CoreAnswers()
		l.node.Files().EnoughCores(f.Required)
		l.setState(service.LinkStatus{State: "attached", Core: f.Core})
		l.statements.granted(f.Attachment)
	case protocol.AttachmentLost:
		l.absences.detached(time.Now(), f)
		if f.Reason != "link" && !l.shared.Has(l.cfg.Node, time.Now()) { // linkDown has logged the loss of a link
			l.log.Warn("attachment lost", slog.String("core", f.Core), slog.String("reason", f.Reason))
		}
		if l.conn.Up() {
			l.setState(service.LinkStatus{State: "connecting", Core: f.Core})
		} else { // the attachment may have been noted after the link's loss
			l.setState(service.LinkStatus{State: "down"})
		}
	case protocol.StoreReplaced:
		l.node.Inventory().Refill()
	case protocol.CloneSuspected:
		l.shared.Note(f.Node, time.Now(), l.log)
	case protocol.AttachFailed:
		tellAttachFailed(l.log, l.levelOf(f), f)
		if f.Code != 0 {
			l.setRefusal(f)
			l.absences.hindered(f.Core + " refused the edge: " + f.Code.String())
		}
		if l.mover.Move(protocol.Instant(time.Since(l.started)), f) {
			l.conn.MoveOn()
		}
	case protocol.CoreCutOff:
		if l.pilot != nil && l.mover.Leave(protocol.Instant(time.Since(l.started))) {
			l.pilot.Leave(f.Core)
		}
	default:
		l.log.Debug("sync", slog.String("fact", fmt.Sprintf("%T %+v", f, f)))
	}
}

// levelOf returns the level at which a failed attach is logged. A core node that starts is not ready for some
// seconds, which is not worth a warning.
func (l *coreLink) levelOf(f protocol.AttachFailed) slog.Level {
	if f.Code != protocol.CodeNotReady {
		l.notReady = time.Time{}
		return slog.LevelWarn
	}
	switch now := time.Now(); {
	case l.notReady.IsZero():
		l.notReady = now.Add(startsWithin)
	case now.After(l.notReady):
		l.notReady = now.Add(10 * startsWithin)
		return slog.LevelWarn
	}
	return slog.LevelDebug
}

// startsWithin is how long a core node may say that it is not ready before that is a
// reason for a warning.
const startsWithin = 30 * time.Second

func (l *coreLink) setState(st service.LinkStatus) {
	if l.ring != nil {
		l.ring.SetCut(st.State != "attached")
	}
	if l.changeState(st) {
		l.node.Files().LinkChanged()
		l.access.LinkChanged()
	}
}

// changeState reports whether st differs from the state before.
func (l *coreLink) changeState(st service.LinkStatus) bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	if st.State == l.state.State && st.Core == l.state.Core {
		return false
	}
	st.Since = time.Now().UTC()
	if st.LastSeen == nil {
		st.LastSeen = l.state.LastSeen
	}
	l.state = st
	return true
}

func (l *coreLink) setRefusal(f protocol.AttachFailed) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.state.Refused = fmt.Sprintf("%s: %s", f.Code, f.Detail)
}
