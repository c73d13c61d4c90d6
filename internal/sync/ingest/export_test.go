package ingest

var IsRefusal = isRefusal
