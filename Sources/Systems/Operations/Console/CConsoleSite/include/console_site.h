#pragma once
#include <stddef.h>

/// The console's files as scripts/building/pack-console has packed them; empty if that was not done before this build.
const unsigned char *_Nonnull console_site(size_t *_Nonnull size);

/// The same for the studio's engine, which only releases contain.
const unsigned char *_Nonnull console_engine(size_t *_Nonnull size);
