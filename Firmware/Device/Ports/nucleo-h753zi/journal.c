#include "journal.h"

#include <string.h>

// A record consists of a header and its bytes, padded to whole words. The first record of a block holds the whole
// content.
typedef struct {
  // The CRC-32 of the rest of the record.
  uint32_t checksum;
  // The number of blocks that have ever been started.
  uint32_t generation;
  // The range of the content that the record replaces. A count of 0 erases the sector at the offset.
  uint32_t offset, count;
} header;

enum { INLINE_SIZE = JOURNAL_WORD_SIZE - sizeof(header), CHUNK_SIZE = 256 };

static uint8_t *content;
// The initial value of every checksum. It is derived from the owner.
static uint32_t salt;
// The block in use is `generation % 2`.
static uint32_t generation, free_bytes;

static uint32_t block_offset(uint32_t number) { return number % 2 * JOURNAL_BLOCK_SIZE; }
static uint32_t minimum(uint32_t a, uint32_t b) { return a < b ? a : b; }
static uint32_t record_size(uint32_t count) { return (sizeof(header) + count + JOURNAL_WORD_SIZE - 1) & -JOURNAL_WORD_SIZE; }

static uint32_t add_to_checksum(uint32_t checksum, const void *bytes, size_t count) {
  for (size_t i = 0; i < count; i++) {
    checksum ^= ((const uint8_t *)bytes)[i];
    for (int bit = 0; bit < 8; bit++) checksum = checksum >> 1 ^ (0xEDB88320 & -(checksum & 1));
  }
  return checksum;
}

// Returns the checksum of the fields of a header that follow `checksum`, to which the bytes of the record are then
// added.
static uint32_t checksum_of(const header *h) { return add_to_checksum(salt, &h->generation, sizeof *h - sizeof h->checksum); }

static bool is_erased(const uint8_t *bytes, size_t count) {
  while (count > 0 && bytes[count - 1] == 0xFF) count--;
  return count == 0;
}

// Reads the header at `at`, and returns whether an intact record begins there. `left` is the number of bytes up to the
// end of the block.
static bool read_record(uint32_t at, uint32_t left, header *h) {
  if (left == 0 || !journal_read_flash(at, h, sizeof *h)) return false;
  if (h->offset >= JOURNAL_SIZE || h->count > JOURNAL_SIZE - h->offset || record_size(h->count) > left) return false;
  uint32_t checksum = checksum_of(h);
  for (uint32_t done = 0; done < h->count; done += CHUNK_SIZE) {
    uint8_t chunk[CHUNK_SIZE];
    uint32_t part = minimum(CHUNK_SIZE, h->count - done);
    if (!journal_read_flash(at + sizeof *h + done, chunk, part)) return false;
    checksum = add_to_checksum(checksum, chunk, part);
  }
  return checksum == h->checksum;
}

// Applies the records of the block with this generation number. Returns false if the block does not begin with an
// intact record of that generation.
static bool replay(uint32_t number) {
  uint32_t end = block_offset(number) + JOURNAL_BLOCK_SIZE;
  uint32_t left = JOURNAL_BLOCK_SIZE;
  for (header h; read_record(end - left, left, &h) && h.generation == number; left -= record_size(h.count)) {
    if (h.count == 0) memset(content + h.offset, 0xFF, JOURNAL_SECTOR_SIZE);
    else journal_read_flash(end - left + sizeof h, content + h.offset, h.count);
  }
  if (left == JOURNAL_BLOCK_SIZE) return false;
  generation = number;
  free_bytes = left;
  // Nothing can be appended after a torn record, so the block counts as full unless its rest is erased.
  for (uint8_t word[JOURNAL_WORD_SIZE]; left > 0; left -= sizeof word)
    if (!journal_read_flash(end - left, word, sizeof word) || !is_erased(word, sizeof word)) free_bytes = 0;
  return true;
}

// Rebuilds the content from the newer block, or from the older one if the newer one is not intact.
static void load(void) {
  memset(content, 0xFF, JOURNAL_SIZE);
  generation = 0;
  free_bytes = 0;
  uint32_t numbers[2];
  for (uint32_t block = 0; block < 2; block++) {
    header h;
    bool is_first = journal_read_flash(block_offset(block), &h, sizeof h) && h.count == JOURNAL_SIZE && h.generation % 2 == block;
    numbers[block] = is_first ? h.generation : block;
  }
  bool newer = numbers[1] > numbers[0];
  if (!replay(numbers[newer])) replay(numbers[!newer]);
}

void journal_open(uint8_t *memory, const void *owner, size_t owner_size) {
  content = memory;
  salt = add_to_checksum(~0u, owner, owner_size);
  load();
}

// Writes a record with a range of `content` to the flash at `at`. `number` is the generation of the block.
static bool program_record(uint32_t at, uint32_t number, uint32_t offset, uint32_t count) {
  struct {
    header h;
    uint8_t bytes[INLINE_SIZE];
  } first = {.h = {.generation = number, .offset = offset, .count = count}};
  uint32_t inline_count = minimum(count, INLINE_SIZE);
  first.h.checksum = add_to_checksum(checksum_of(&first.h), content + offset, count);
  memcpy(first.bytes, content + offset, inline_count);
  return journal_program_flash(at, &first, sizeof first.h + inline_count) &&
         journal_program_flash(at + sizeof first, content + offset + inline_count, count - inline_count);
}

// Stores a change that has been made to `content`. If that fails, the change is undone.
static bool store(uint32_t offset, uint32_t count) {
  uint32_t at = block_offset(generation) + JOURNAL_BLOCK_SIZE - free_bytes;
  if (record_size(count) <= free_bytes && program_record(at, generation, offset, count)) {
    free_bytes -= record_size(count);
    return true;
  }
  uint32_t next = generation + 1;
  if (!journal_erase_flash(block_offset(next)) || !program_record(block_offset(next), next, 0, JOURNAL_SIZE)) {
    load();
    return false;
  }
  generation = next;
  free_bytes = JOURNAL_BLOCK_SIZE - record_size(JOURNAL_SIZE);
  return true;
}

bool journal_write(uint32_t offset, const void *bytes, size_t count) {
  memcpy(content + offset, bytes, count);
  return count == 0 || store(offset, count);
}

bool journal_erase(uint32_t offset) {
  if (is_erased(content + offset, JOURNAL_SECTOR_SIZE)) return true;
  memset(content + offset, 0xFF, JOURNAL_SECTOR_SIZE);
  return store(offset, 0);
}
