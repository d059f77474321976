// SPDX-License-Identifier: Apache-2.0

/// The commit that this program was built from; empty if nobody set KUBEWRIGHT_COMMIT for the build.
const char *_Nonnull kubewright_commit(void);
