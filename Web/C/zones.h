// A line "NAME RULE" for each time zone. scripts/build-toolchain writes the definition from the files of tzdata.
const char *aether_zones(void);
