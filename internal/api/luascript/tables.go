package luascript

import (
	"sort"

	lua "github.com/yuin/gopher-lua"
)

func (m *machine) tableLibrary() library {
	return library{
		"concat": m.tableConcat, "insert": m.tableInsert, "remove": m.tableRemove, "sort": m.tableSort, "maxn": tableMaxN,
		"getn": func(L *lua.LState) int { return push(L, lua.LNumber(L.CheckTable(1).Len())) },
	}
}

func (m *machine) tableConcat(L *lua.LState) int {
	t, separator := L.CheckTable(1), ""
	if L.Get(2) != lua.LNil {
		separator = textArg(L, 2)
	}
	var values []lua.LValue
	for i, last := optionalInt(L, 3, 1), optionalInt(L, 4, t.Len()); i <= last; i++ {
		v := t.RawGet(lua.LNumber(i))
		if !lua.LVCanConvToString(v) {
			L.RaiseError("invalid value (%s) at index %d in table for 'concat'", v.Type(), i)
		}
		values = append(values, v)
	}
	return push(L, m.join(values, separator))
}

func (m *machine) tableInsert(L *lua.LState) int {
	t := L.CheckTable(1)
	end := t.Len() + 1
	place := end
	if L.GetTop() == 3 {
		place = intArg(L, 2)
	} else if L.GetTop() != 2 {
		L.RaiseError("wrong number of arguments to 'insert'")
	}
	if place >= 1 && place < end {
		m.checkWritable(L, t)
		m.charge(elementBytes)
		t.Insert(place, detach(L.Get(3)))
		return 0
	}
	m.put(L, t, lua.LNumber(place), L.Get(L.GetTop()))
	return 0
}

func (m *machine) tableRemove(L *lua.LState) int {
	t := L.CheckTable(1)
	place := optionalInt(L, 2, t.Len())
	if place < 1 || place > t.Len() {
		return 0
	}
	return push(L, t.Remove(place))
}

func tableMaxN(L *lua.LState) int {
	var most lua.LNumber
	L.CheckTable(1).ForEach(func(key, _ lua.LValue) {
		if n, ok := key.(lua.LNumber); ok {
			most = max(most, n)
		}
	})
	return push(L, most)
}

func (m *machine) tableSort(L *lua.LState) int {
	s := sorter{m: m, L: L, t: L.CheckTable(1)}
	if L.Get(2) != lua.LNil {
		s.less = L.CheckFunction(2)
	}
	sort.Sort(s)
	return 0
}

// sorter sorts a table in place. The comparison may change the table meanwhile.
type sorter struct {
	m    *machine
	L    *lua.LState
	t    *lua.LTable
	less *lua.LFunction // nil: the operator "<"
}

func (s sorter) Len() int { return s.t.Len() }

func (s sorter) Less(i, j int) bool {
	s.m.check()
	a, b := s.t.RawGetInt(i+1), s.t.RawGetInt(j+1)
	if s.less == nil {
		return s.L.LessThan(a, b)
	}
	return lua.LVAsBool(call1(s.L, s.less, a, b))
}

func (s sorter) Swap(i, j int) {
	a, b := s.t.RawGetInt(i+1), s.t.RawGetInt(j+1)
	s.m.put(s.L, s.t, lua.LNumber(i+1), b)
	s.m.put(s.L, s.t, lua.LNumber(j+1), a)
}
