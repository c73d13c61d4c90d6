module github.com/causeway-sync/causeway/internal/testing/kinds

go 1.26.0

require (
	github.com/alecthomas/go-check-sumtype v0.4.0
	golang.org/x/tools v0.52.1-0.20261106145633-d407941a339a
)

require (
	github.com/google/go-cmp v0.7.0 // indirect
	golang.org/x/mod v0.42.0 // indirect
	golang.org/x/sync v0.25.0 // indirect
)
