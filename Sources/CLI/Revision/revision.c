// SPDX-License-Identifier: Apache-2.0

#include "revision.h"

const char *kubewright_commit(void) { return KUBEWRIGHT_COMMIT; }
