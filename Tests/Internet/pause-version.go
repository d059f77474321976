// SPDX-License-Identifier: Apache-2.0

// The published pause exits when it gets -v. The health check of `kubeadm upgrade` waits 15 s for that.
package main

import "os"

func init() {
	if len(os.Args) > 1 && os.Args[1] == "-v" {
		os.Exit(0)
	}
}
