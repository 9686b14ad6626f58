# Sourced by scripts/building/build-board.
if ! has_feature apps; then
  echo "FEATURES is \"$FEATURES\"; radio needs apps, since only they can use it" >&2
  exit 2
fi
device_modules+=(Mesh DeviceLoRa)

# The mesh needs P-256 and AES, which libsodium lacks. These implementations of BearSSL take constant time on a Cortex-M0 too.
unpack bearssl b/bearssl/bearssl_0.6+dfsg.1.orig.tar.xz 102a625bd8f6155260867a50c508df8d8c3f796985dd744df1a68e5cd1a79004
library_sources+=("$common"/bearssl/src/{ec/ec_p256_m15,symcipher/aes_ct{,_enc,_ctrcbc},codec/ccopy}.c)
port_flags+=(-isystem "$common/bearssl/inc" -isystem "$common/bearssl/src")
