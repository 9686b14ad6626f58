// Returns a line "NAME RULE" for each time zone. scripts/building/build-toolchain writes the definition from the files
// of tzdata.
const char *aether_zones(void);
