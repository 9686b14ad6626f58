"""The client for asyncio.

scripts/generate writes the blocking client from these modules: each has a copy in the parent package, without `async`,
`await` and the prefix `Async`. Only transport.py is written by hand in both places, so it alone may use asyncio.
"""
