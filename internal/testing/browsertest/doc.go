// Package browsertest opens pages in a real Chromium for tests: to print what
// became of them ([Print]), or to use them as a person does ([Open], by chromedp).
//
// The browser is $CAUSEWAY_BROWSER, or the first in the path; without one the
// test is skipped. It runs without a window, with a profile of its own, and is
// gone when the test ends. An uncaught error or an unhandled rejection in the page fails the test.
package browsertest
