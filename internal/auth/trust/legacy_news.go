package trust

import "slices"

// Releases up to 0.6.0 compare only the sum. If it differs, the core node sends all its records, sorted by name, in pages that the
// edge asks for with [NewsAsk.After].

// isLegacy reports whether the edge asks as those releases do.
func (ask NewsAsk) isLegacy() bool { return ask.Seen == nil && ask.List == nil && len(ask.Names) == 0 }

// legacyNews completes the answer to such a question.
func (l *Ledger) legacyNews(ask NewsAsk, told NewsTold) NewsTold {
	told.Wants = told.Wants || ask.After != "" || string(ask.Sum) != string(l.Sum())
	if !told.Wants {
		return told
	}
	if secured, ok := l.records[SecuredRecord]; ok {
		told.Secured = &secured // or the edge would send it back
	}
	from, found := slices.BinarySearch(l.news, ask.After)
	if found {
		from++
	}
	told.Records = l.pick(l.news[from:], forEdges)
	told.More = from+len(told.Records) < len(l.news)
	return told
}

// isLegacy reports whether the core node has answered as those releases do.
func (t NewsTold) isLegacy() bool { return len(t.Sum) == 0 }

// legacyNext is [Fetch.Next] for such an answer.
func (f *Fetch) legacyNext(l *Ledger, told NewsTold) (ask NewsAsk, more bool) {
	if f.asked.After == "" { // this is the first page
		f.names, f.at = nil, Cursor{}
	}
	f.names = append(f.names, namesIn(told.All())...)
	if !told.More || len(told.Records) == 0 {
		f.differs = told.Wants
		return ask, false
	}
	ask = l.Ask()
	ask.Seen, ask.After = nil, told.Records[len(told.Records)-1].Name
	return ask, true
}
