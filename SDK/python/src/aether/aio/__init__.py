"""The client for asyncio.

scripts/generate writes the blocking client from these modules: each has a twin in the package above, without `async`,
`await` and the prefix `Async`. Only transport.py is written by hand in both places, so it alone may use asyncio.
"""
