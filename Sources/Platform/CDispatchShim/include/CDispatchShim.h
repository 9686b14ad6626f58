// Keeps libdispatch, which runs Swift's tasks, from crashing a program that has no file descriptor left.
//
// Importing this module links it. It declares nothing: the linker redirects calls of open(2) to it (Package.swift).
#pragma once
