#pragma once
// The functions are those of <archive.h> and <archive_entry.h>, which the module CArchive declares.
