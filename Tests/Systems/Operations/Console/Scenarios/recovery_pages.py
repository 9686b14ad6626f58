"""The pages of backups and of the trash."""

import json
import os
import re

from browser import console, expect, main, same, scenario


def look(user, name):
    user.check()
    if folder := os.environ.get("AETHER_SHOTS"):
        user.shoot(f"{folder}/{name}-narrow.png", 390, 800, "dark")
        user.shoot(f"{folder}/{name}.png")


def note_in(node, volume):
    node.sh(f"aether wait volume {volume} --for phase=Ready --timeout 60s")
    return node.sh(f"aether volume backup {volume} {volume}.tar >&2; tar -xOf {volume}.tar")


def back_up(node, user):
    page = user.go("backups")
    dialog = page.get_by_role("dialog")
    user.press("New")
    page.get_by_label("Repository").fill(node.folder + "/repository")
    page.get_by_label("Password").fill("typed-password")
    page.get_by_label("Schedule").fill("0 0 30 2 *")
    assert "typed-password" not in page.content()
    user.press("Create")
    expect(dialog.get_by_role("alert")).to_contain_text("spec.schedule")
    same(node.get("secrets")["items"], [])
    page.get_by_label("Schedule").fill("0 0 29 2 *")
    look(user, "new-backup")
    user.press("Create")
    expect(page.get_by_text("No snapshots yet")).to_be_visible()
    user.press("Back up now")
    user.press("Back up", within=dialog)
    snapshots = page.get_by_role("table", name="Snapshots")
    expect(snapshots.locator("tbody tr")).to_have_text([re.compile("Complete")])
    expect(dialog).to_have_count(0)
    user.command("aether backup run nightly")
    look(user, "backup")

    user.press("Restore", within=snapshots)
    page.get_by_label("Name", exact=True).fill("unknown")
    user.press("Restore")
    expect(dialog.get_by_role("alert")).to_contain_text("unknown")
    page.get_by_label("Name", exact=True).fill("data")
    page.get_by_label("Restore as").fill("copy")
    expect(dialog).to_contain_text(re.compile(r"aether backup restore nightly volume/data --as copy --from \d{8}-"))
    look(user, "restore")
    user.press("Restore")
    expect(page.get_by_role("heading", level=1)).to_have_text("Volumes / copy")
    same(note_in(node, "copy"), "kept")

    # The form never replaces a password.
    user.go("backups")
    user.press("New")
    page.get_by_label("Repository").fill(node.folder + "/other")
    page.get_by_label("Password").fill("another")
    user.press("Create")
    expect(dialog.get_by_role("alert")).to_contain_text("Backup nightly already exists")
    user.press("Cancel")


def trash(node, user):
    page = user.go("volumes")
    page.get_by_label("Select all").check()
    user.press("Delete")
    expect(page.get_by_role("dialog")).to_contain_text("Moved to the trash: all its files")
    look(user, "delete")
    user.press("Delete")
    expect(page.get_by_text("No volumes yet")).to_be_visible()
    rows = user.go("trash?sort=name").get_by_role("table", name="Trash").locator("tbody tr")
    expect(rows).to_have_text([re.compile(f"^{name}Volume") for name in ["copy", "data", "spare"]])
    look(user, "trash")
    # As on a slow disk, where the API lists the items for as long as their data takes to move back.
    listed = node.sh("aether trash list -o json")
    page.route("**/v1/trash", lambda route: route.fulfill(json=json.loads(listed) | {"unreachable": []}))
    for old, new in [("copy", "renamed"), ("data", "data")]:
        user.press("Restore", within=rows.filter(has_text=old))
        page.get_by_label("Restore as").fill(new)
        user.press("Restore")
        expect(page.get_by_role("dialog")).to_have_count(0)
        expect(rows.filter(has_text=old)).to_have_count(0)
        same(note_in(node, new), "kept")
    page.unroute("**/v1/trash")
    user.press("Erase", within=rows)
    expect(page.get_by_role("dialog")).to_contain_text("erased permanently")
    user.press("Erase")
    expect(page.get_by_text("The trash is empty")).to_be_visible()

    node.sh("aether delete volumes --all")
    expect(rows).to_have_count(2)
    page.get_by_label("Select all").check()
    user.press("Erase", within=page.get_by_role("group", name="Selection"))
    user.press("Erase")
    expect(page.get_by_text("The trash is empty")).to_be_visible()
    same(node.sh("aether trash list"), "the trash is empty")


@scenario
def recovery(node):
    with console(node) as user:
        for name in ["data", "spare"]:
            node.apply("Volume", name, wait="Ready")
        node.sh("echo kept >note; tar -cf note.tar note; aether volume restore data note.tar")
        for task in [back_up, trash]:
            task(node, user)


main()
