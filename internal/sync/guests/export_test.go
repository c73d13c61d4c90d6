package guests

var GuestKey = guestKey
var Refresh = (*Guests).refresh

func (g *Guests) ResetPace() { g.pace = 0 }
