// Package network tests real processes with one network namespace for each machine: the cores of the manual and of
// configs/, an edge behind tinyproxy, and a core and an edge behind nginx. The tests need Linux, root and ip. Those with proxies
// also need tc, openssl, nginx, setpriv and tinyproxy. The test of a shop's tablet needs Chromium, certutil, Node, Avahi and libnss-mdns.
// The test of the console needs Chromium and certutil.
package network
