// SPDX-License-Identifier: Apache-2.0

// Replaces two functions of libgcc in the static binary.
//
// libgcc sorts the unwind tables that are registered here before it unwinds a stack for the first time.
// That takes 100 ms, and the main thread of every Swift process unwinds its stack when it hands over to
// the other threads. Without registered tables, libgcc finds the one that the linker has sorted.
void __wrap___register_frame_info(const void *table, void *object) {
  (void)table;
  (void)object;
}

void *__wrap___deregister_frame_info(const void *table) {
  (void)table;
  return 0;
}

// A static binary has no symbols to search, so swift-subprocess would find neither of these functions.
// It would then start each subprocess with fork(), which copies the parent's page tables.
int posix_spawn_file_actions_addclosefrom_np(void *actions, int from);
int posix_spawn_file_actions_addfchdir_np(void *actions, int folder);

void *__wrap_dlsym(void *library, const char *name) {
  (void)library;
  if (!__builtin_strcmp(name, "posix_spawn_file_actions_addclosefrom_np"))
    return posix_spawn_file_actions_addclosefrom_np;
  if (!__builtin_strcmp(name, "posix_spawn_file_actions_addfchdir_np"))
    return posix_spawn_file_actions_addfchdir_np;
  return 0;
}
