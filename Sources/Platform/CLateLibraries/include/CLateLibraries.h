// Linking this module makes a program load OpenSSL and libmosquitto when it first calls them (loading.c).
#pragma once
