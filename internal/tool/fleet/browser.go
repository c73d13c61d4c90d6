package main

import (
	"context"
	"os"
	"path/filepath"
	"time"

	"github.com/chromedp/chromedp"
)

// screen is the size of a browser's window, in pixels.
type screen struct {
	name          string
	width, height int
}

var screens = []screen{{"desktop", 1280, 800}, {"phone", 390, 800}}

// browserProgram names the Chromium of the stage, which is that of the tests.
func browserProgram() string {
	if own := os.Getenv("CAUSEWAY_BROWSER"); own != "" {
		return own
	}
	return "chromium"
}

// browser is a Chromium without a window. It starts with its first page.
type browser struct {
	firstPage func(limit time.Duration, url string, size screen) (pageSize, error)
}

// pageSize is in pixels from the top of the page.
type pageSize struct {
	Height    int `json:"height"`
	SearchEnd int `json:"search"`
}

// measurePage waits until the console has drawn a large fleet.
const measurePage = `new Promise((done) => {
	const look = () => {
		const search = document.querySelector("main [type=search]");
		if (!search) return setTimeout(look, 50);
		done({ height: document.documentElement.scrollHeight, search: Math.ceil(search.getBoundingClientRect().bottom + scrollY) });
	};
	look();
})`

func openBrowser(ctx context.Context, dir string) (b browser, closeBrowser func()) {
	options := append(chromedp.DefaultExecAllocatorOptions[:], chromedp.ExecPath(browserProgram()), chromedp.NoSandbox, chromedp.DisableGPU,
		chromedp.Flag("disable-component-update", true), chromedp.UserDataDir(filepath.Join(dir, "browser")), chromedp.WSURLReadTimeout(3*time.Minute))
	process, quit := chromedp.NewExecAllocator(ctx, options...)
	tab, closeTab := chromedp.NewContext(process)
	closeBrowser = func() {
		closeTab()
		quit()
	}
	b.firstPage = func(limit time.Duration, url string, size screen) (pageSize, error) {
		defer time.AfterFunc(limit, quit).Stop()
		if _, err := chromedp.Run(tab, chromedp.EmulateViewport(int64(size.width), int64(size.height))); err != nil {
			return pageSize{}, err
		}
		if _, err := chromedp.Run(tab, chromedp.Navigate(url)); err != nil {
			return pageSize{}, err
		}
		return chromedp.Run(tab, chromedp.Evaluate[pageSize](measurePage, chromedp.EvalAwaitPromise))
	}
	return b, closeBrowser
}
