// Declarations that root.c shares with the files that implement single kinds of mount steps.
#ifndef AETHER_INIT_ROOT_H
#define AETHER_INIT_ROOT_H

#include "init.h"

// root.c
int attach(int tree, int target);
int set_attributes(int tree, uint64_t attributes, unsigned flags);
int clone_tree(int directory, const char *path, int recursive);
int open_target(int root, const char *path, int create, int is_file);

// devices.c
int make_device_store(int stage);  // Call it before anything else is mounted at the stage.
int mount_device(int root, const struct ai_mount *mount, int store, uint32_t number);

// libraries.c
int open_ldconfig(const struct ai_mount *mount);                   // Call it while the node's files can be reached.
int update_libraries(const struct ai_mount *mount, int ldconfig);  // Call it in the cell's root. It closes `ldconfig`.

#endif
