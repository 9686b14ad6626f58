// Emulates small sectors and small writes on flash that has neither. The content is kept in RAM, and each change is appended
// to one of two large blocks. When that block is full, the other one starts with a copy of the content. Each change is
// atomic, even across a power cut.
#pragma once
#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

enum { JOURNAL_SIZE = 112 << 10, JOURNAL_SECTOR_SIZE = 4096, JOURNAL_BLOCK_SIZE = 128 << 10, JOURNAL_WORD_SIZE = 32 };

// Loads the journal into `content`, which has JOURNAL_SIZE bytes and from which callers then read. Records that were
// written with another `owner` are ignored.
void journal_open(uint8_t *content, const void *owner, size_t owner_size);
// Changes a range of the content and stores the change. Returns false if it could not be stored.
bool journal_write(uint32_t offset, const void *bytes, size_t count);
// Fills the sector at `offset` with 0xFF and stores the change. Returns false if it could not be stored.
bool journal_erase(uint32_t offset);

// The port implements the remaining functions. Their offsets count from the first block.

// Returns false if the bytes are unreadable, as a word may be whose programming was interrupted.
bool journal_read_flash(uint32_t offset, void *bytes, size_t count);
// Programs whole words, padded with 0xFF, and verifies them.
bool journal_program_flash(uint32_t offset, const void *bytes, size_t count);
bool journal_erase_flash(uint32_t offset);
