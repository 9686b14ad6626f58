# Sourced by scripts/building/build-board.
[[ " ${device_modules[*]} " == *" Mesh "* ]] || device_modules+=(Mesh)
device_modules+=(DeviceHID Bluetooth DeviceRadios)

# Pairing needs P-256 and AES, which libsodium lacks. These implementations of BearSSL take constant time on a Cortex-M0 too.
unpack bearssl b/bearssl/bearssl_0.6+dfsg.1.orig.tar.xz 102a625bd8f6155260867a50c508df8d8c3f796985dd744df1a68e5cd1a79004
library_sources+=("$common"/bearssl/src/{ec/ec_p256_m15,symcipher/aes_ct{,_enc,_cbcenc},codec/ccopy}.c)
port_flags+=(-isystem "$common/bearssl/inc" -isystem "$common/bearssl/src")
