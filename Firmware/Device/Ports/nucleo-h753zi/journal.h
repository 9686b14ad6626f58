// Small sectors and small writes on flash that has neither. The content is kept in RAM, and each change is appended to one of
// two large blocks. When that is full, the other one starts with a copy of the content. A power cut leaves each change made
// or not made.
#pragma once
#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

enum { JOURNAL_SIZE = 112 << 10, JOURNAL_SECTOR_SIZE = 4096, JOURNAL_BLOCK_SIZE = 128 << 10, JOURNAL_WORD_SIZE = 32 };

// Fills `content`, of JOURNAL_SIZE bytes, from which callers then read. Records that were written with another `owner` do not count.
void journal_open(uint8_t *content, const void *owner, size_t owner_size);
bool journal_write(uint32_t offset, const void *bytes, size_t count);
bool journal_erase(uint32_t offset);

// Given by the port; offsets count from the first block. A word whose programming was cut short may be unreadable.
bool journal_read_flash(uint32_t offset, void *bytes, size_t count);
// Programs whole words, with 0xFF behind the bytes, and checks them.
bool journal_program_flash(uint32_t offset, const void *bytes, size_t count);
bool journal_erase_flash(uint32_t offset);
