"""Drives a device with smpclient, which validates every answer. SMPTests.swift connects it to the console."""

import asyncio
import hashlib
import logging
import sys
import zlib

from smp import header, packet
from smpclient import SMPClient
from smpclient.exceptions import SMPUploadError
from smpclient.generics import error_v1, error_v2, success
from smpclient.requests import enumeration_management as groups
from smpclient.requests import file_management as files
from smpclient.requests import image_management as images
from smpclient.requests import os_management as system
from smpclient.requests import settings_management as settings
from smpclient.requests.shell_management import Execute
from smpclient.requests.statistics_management import ListOfGroups
from smpclient.transport import SMPTransport

logging.disable(logging.WARNING)


class Console(SMPTransport):
    mtu = 1500

    async def connect(self, address, timeout_s):
        pass

    async def send_and_receive(self, data):
        print((b"he" + b"".join(packet.encode(data)) + b"lp\n").hex())
        decoder = packet.decode()
        next(decoder)
        try:
            for line in bytes.fromhex(input()).splitlines(keepends=True):
                assert len(line) <= 127
                decoder.send(line)
        except StopIteration as end:
            return end.value
        raise AssertionError("no complete answer")


client = SMPClient(Console(), "console")


async def ask(request):
    answer = await client.request(request)
    assert success(answer), answer
    return answer


async def slots():
    found = (await ask(images.ImageStatesRead())).images
    return [" ".join([one.version] + [flag for flag in ("active", "confirmed", "pending") if getattr(one, flag)]) for one in found]


async def upload(image, **options):
    try:
        return [offset async for offset in client.upload(image, **options)][-1]
    except SMPUploadError as error:
        return str(error)


async def updates(new, foreign, same):
    assert "not signed with a trusted" in await upload(foreign)
    assert "CURRENT_VERSION_IS_NEWER" in await upload(same, upgrade=True)
    assert await slots() == ["1.1.0 active confirmed"]
    assert await upload(new, use_sha=False) == len(new)
    await ask(images.ImageErase())
    assert await slots() == ["1.1.0 active confirmed"]
    assert await upload(new, upgrade=True) == len(new)
    digest = (await ask(images.ImageStatesRead())).images[1].hash
    assert (await client.request(images.ImageStatesWrite(hash=bytes(32)))).err.rc.name == "HASH_NOT_FOUND"
    for confirms in (False, True):
        await ask(images.ImageStatesWrite(hash=digest))
        assert await slots() == ["1.1.0 active confirmed", "1.2.0 pending"]
        await ask(system.ResetWrite())
        print("wait")
        print("wait")  # The first ends with the reset.
        assert await slots() == ["1.2.0 active", "1.1.0 confirmed"]
        if confirms:
            await ask(images.ImageStatesWrite(confirm=True))
        await ask(system.ResetWrite())
        print("wait")
    assert await slots() == ["1.2.0 active confirmed", "1.1.0"]


async def storage():
    content = bytes(range(251)) * 11
    assert [offset async for offset in client.upload_file(content, "/lfs/a")][-1] == len(content)
    assert await client.download_file("lfs/a") == content
    assert (await ask(files.FileStatus(name="/lfs/a"))).len == len(content)
    assert (await ask(files.FileHashChecksum(name="/lfs/a"))).output == zlib.crc32(content)
    part = await ask(files.FileHashChecksum(name="/lfs/a", type="sha256", off=5, len=999))
    assert part.output == hashlib.sha256(content[5:1004]).digest()
    assert len((await ask(files.SupportedFileHashChecksumTypes())).types) == 2
    await ask(files.FileUpload(name="/lfs/a", off=0, len=9, data=b"half"))
    await ask(files.FileClose())
    assert (await ask(Execute(argv=["files", "list"]))).o == f"lfs/a  {len(content)}\n"
    assert error_v2(await client.request(files.FileStatus(name="none")))
    assert error_v1(await client.request(files.FileStatus(name="none", version=header.Version.V1)))
    assert "sys." in (await client.request(files.FileUpload(name="/sys.a", off=0, len=0, data=b""))).rsn

    await ask(settings.WriteSetting(name="name", val=b"shed"))
    for request in (settings.CommitSettings(), settings.SaveSettings(), settings.LoadSettings()):
        await ask(request)
    assert (await ask(settings.ReadSetting(name="name", max_size=3))).val == b"she"
    assert (await ask(Execute(argv=["settings", "set", "name", 'a "b" \\']))).ret == 0
    assert (await ask(settings.ReadSetting(name="name"))).val == b'a "b" \\'
    await ask(settings.DeleteSetting(name="name"))
    assert (await client.request(settings.ReadSetting(name="name"))).err.rc.name == "KEY_NOT_FOUND"
    assert "1 or 2" in (await client.request(settings.WriteSetting(name="protocol", val=b"3"))).rsn


async def main():
    await client.connect()
    for version in header.Version:
        assert (await ask(system.EchoWrite(d="ü" * 200, version=version))).r == "ü" * 200
    assert (await ask(system.OSApplicationInfoRead(format="a"))).output == "Aether test 1.1.0 test"
    assert (await ask(system.BootloaderInformationRead())).bootloader == "MCUboot"
    assert (await ask(groups.CountSupportedGroups())).count == 6
    assert (await ask(groups.ListSupportedGroups())).groups == (0, 1, 3, 8, 9, 10)
    assert (await ask(groups.GroupId(index=5))).end
    assert [one.name for one in (await ask(groups.GroupDetails(groups=(8,)))).groups] == ["fs mgmt"]
    assert (await client.request(ListOfGroups())).rc.name == "ENOTSUP"
    assert (await ask(Execute(argv=["nothing"]))).ret == 127
    await storage()
    await updates(*map(bytes.fromhex, sys.argv[1:]))
    print("done")


asyncio.run(main())
