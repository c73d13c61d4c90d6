package httpapi

import (
	"log/slog"
	"net/http"
)

// Waiting answers for a node that cannot open yet: it lives, and is not ready. why is asked
// for each request.
func Waiting(log *slog.Logger, why func() error) *http.Server {
	h := http.NewServeMux()
	h.HandleFunc("GET /healthz", func(w http.ResponseWriter, r *http.Request) {
		if err := reply(w, http.StatusOK, &healthAnswer{"ok"}); err != nil {
			writeProblem(w, r, log, err)
		}
	})
	h.HandleFunc("/", func(w http.ResponseWriter, r *http.Request) {
		writeProblem(w, r, log, problem("not_ready", "%v", why()))
	})
	return &http.Server{Handler: h, ReadHeaderTimeout: HeaderTimeout, ReadTimeout: BodyTimeout, WriteTimeout: AnswerTimeout,
		IdleTimeout: idleTimeout, MaxHeaderBytes: MaxHeaderBytes, HTTP2: http2Config(),
		ErrorLog: slog.NewLogLogger(log.Handler(), slog.LevelDebug)}
}
