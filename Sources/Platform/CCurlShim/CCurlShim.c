#include "CCurlShim.h"

CURLcode aether_curl_set_long(CURL *easy, CURLoption option, long value) {
  return CURL_FUNCTION(curl_easy_setopt)(easy, option, value);
}

CURLcode aether_curl_set_offset(CURL *easy, CURLoption option, curl_off_t value) {
  return CURL_FUNCTION(curl_easy_setopt)(easy, option, value);
}

CURLcode aether_curl_set_string(CURL *easy, CURLoption option, const char *value) {
  return CURL_FUNCTION(curl_easy_setopt)(easy, option, value);
}

CURLcode aether_curl_set_pointer(CURL *easy, CURLoption option, void *value) {
  return CURL_FUNCTION(curl_easy_setopt)(easy, option, value);
}

CURLcode aether_curl_set_data(CURL *easy, CURLoption option, aether_curl_data function) {
  return CURL_FUNCTION(curl_easy_setopt)(easy, option, function);
}

CURLcode aether_curl_set_blob(CURL *easy, CURLoption option, const void *bytes, size_t count) {
  struct curl_blob blob = {(void *)bytes, count, CURL_BLOB_COPY};
  return CURL_FUNCTION(curl_easy_setopt)(easy, option, &blob);
}

CURLMcode aether_curl_multi_set_long(CURLM *multi, CURLMoption option, long value) {
  return CURL_FUNCTION(curl_multi_setopt)(multi, option, value);
}

long aether_curl_get_long(CURL *easy, CURLINFO info) {
  long value = 0;
  return CURL_FUNCTION(curl_easy_getinfo)(easy, info, &value) == CURLE_OK ? value : 0;
}

curl_off_t aether_curl_get_offset(CURL *easy, CURLINFO info) {
  curl_off_t value = 0;
  return CURL_FUNCTION(curl_easy_getinfo)(easy, info, &value) == CURLE_OK ? value : 0;
}

CURL *aether_curl_multi_ended(CURLM *multi, CURLcode *result) {
  int left = 0;
  CURLMsg *message;
  while ((message = CURL_FUNCTION(curl_multi_info_read)(multi, &left))) {
    if (message->msg != CURLMSG_DONE) continue;
    *result = message->data.result;
    return message->easy_handle;
  }
  return NULL;
}
