// libcurl is loaded when it is first needed: with its thirty libraries that takes longer than starting a cell.
#include <dlfcn.h>
#include <openssl/crypto.h>

#include "CCurlShim.h"

static void *library;

CURLcode curl_global_init(long flags) {
  // Must precede libcurl's own calls, also where OpenSSL has not been loaded yet (COpenSSLShim.c).
  OPENSSL_init_crypto(OPENSSL_INIT_NO_ATEXIT, NULL);
  if (!library && !(library = dlopen("libcurl.so.4", RTLD_LAZY))) return CURLE_FAILED_INIT;
  return CURL_FUNCTION(curl_global_init)(flags);
}

void *aether_curl_function(const char *name) { return dlsym(library, name); }

#define FORWARD(result, name, parameters, ...) \
  result name parameters { return CURL_FUNCTION(name)(__VA_ARGS__); }

FORWARD(CURL *, curl_easy_init, (void))
FORWARD(void, curl_easy_cleanup, (CURL *easy), easy)
FORWARD(CURLcode, curl_easy_perform, (CURL *easy), easy)
FORWARD(CURLcode, curl_easy_pause, (CURL *easy, int directions), easy, directions)
FORWARD(const char *, curl_easy_strerror, (CURLcode code), code)
FORWARD(CURLM *, curl_multi_init, (void))
FORWARD(CURLMcode, curl_multi_cleanup, (CURLM *multi), multi)
FORWARD(CURLMcode, curl_multi_add_handle, (CURLM *multi, CURL *easy), multi, easy)
FORWARD(CURLMcode, curl_multi_remove_handle, (CURLM *multi, CURL *easy), multi, easy)
FORWARD(CURLMcode, curl_multi_perform, (CURLM *multi, int *running), multi, running)
FORWARD(CURLMcode, curl_multi_wakeup, (CURLM *multi), multi)
FORWARD(CURLMcode, curl_multi_poll, (CURLM *multi, struct curl_waitfd more[], unsigned count, int timeout, int *ready), multi,
        more, count, timeout, ready)
FORWARD(struct curl_slist *, curl_slist_append, (struct curl_slist *list, const char *text), list, text)
FORWARD(void, curl_slist_free_all, (struct curl_slist *list), list)
