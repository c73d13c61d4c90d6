package said

import "testing"

func TestIsClosing(t *testing.T) {
	t.Parallel()
	for id, want := range map[string]bool{
		"resp_cw0123456789abcdef": true, "run_cw0123456789abcdef": true,
		"msg_cw0123456789abcdef": false, "resp_cw01234567-9abcdef": false, "resp_cw0123": false, "resp": false, "": false,
	} {
		if IsClosing(id) != want {
			t.Errorf("Is(%q) is not %v", id, want)
		}
	}
}
