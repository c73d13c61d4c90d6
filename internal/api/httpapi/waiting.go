package httpapi

import (
	"log/slog"
	"net/http"

	"github.com/causeway-sync/causeway/internal/api/httpapi/exchange"
	"github.com/causeway-sync/causeway/internal/api/httpapi/problem"
	"github.com/causeway-sync/causeway/internal/run/process"
)

// Waiting answers for a node that cannot open yet: it lives, and is not ready. why is asked
// for each request.
func Waiting(log *slog.Logger, why func() error) *http.Server {
	h := http.NewServeMux()
	h.HandleFunc("GET /healthz", func(w http.ResponseWriter, r *http.Request) {
		if err := exchange.Reply(w, http.StatusOK, &healthAnswer{"ok"}); err != nil {
			exchange.Refuse(w, r, log, err)
		}
	})
	h.HandleFunc("/", func(w http.ResponseWriter, r *http.Request) {
		exchange.Refuse(w, r, log, problem.New("not_ready", "%v", why()))
	})
	return &http.Server{Handler: h, ReadHeaderTimeout: exchange.HeaderTimeout, ReadTimeout: exchange.BodyTimeout, WriteTimeout: exchange.AnswerTimeout,
		IdleTimeout: idleTimeout, MaxHeaderBytes: MaxHeaderBytes, HTTP2: http2Config(),
		ErrorLog: process.ServerLog(log)}
}
