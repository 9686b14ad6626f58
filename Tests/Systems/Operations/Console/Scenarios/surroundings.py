"""The console in many tabs, in a browser with a wrong clock, after an upgrade, and behind a reverse proxy."""

import datetime
import re

from browser import console, expect, main, same, scenario
from reverse_proxy import start_nginx


@scenario
def logs_in_more_tabs_than_a_browser_has_connections(node):
    with console(node) as user:
        node.apply("Cell", "shop")
        node.apply("Process", "shop/main", command=["sh", "-c", "echo first; sleep 999"])
        tabs = [user.page.context.new_page() for _ in range(7)]
        for tab in tabs:
            tab.goto(f"{user.address}#/processes/shop%2Fmain/logs")
            expect(tab.get_by_role("main")).to_contain_text("first")
        node.apply("Process", "shop/main", command=["sh", "-c", "echo second; sleep 999"])
        for tab in tabs:
            expect(tab.get_by_role("main")).to_contain_text("second")


@scenario
def ages_follow_the_clock_of_the_daemon(node):
    with console(node) as user:
        node.apply("Cell", "shop")
        for days in [2, -2]:
            user.page.clock.set_system_time(datetime.datetime.now(datetime.UTC) + datetime.timedelta(days=days))
            user.go("cells").reload()
            expect(user.page.get_by_role("row").locator("time")).to_have_text(re.compile(r"^\d+ (s|min)"))


@scenario
def a_tab_from_before_an_upgrade_asks_for_a_reload(node):
    with console(node) as user:
        # Another version has other names for its files.
        user.page.route("**/assets/Audit-*.js", lambda request: request.fulfill(status=404))
        expect(user.go("audit").get_by_role("alert")).to_contain_text("The daemon was updated")
        user.faults.clear()
        user.page.unroute_all()
        user.press("Reload")
        expect(user.page.get_by_role("heading", name="Audit log")).to_be_visible()


@scenario
def behind_nginx(node):
    with console(node) as user:
        node.apply("Cell", "shop")
        token = node.sh("aether user add ada --role admin --team root >&2; aether user token ada")
        url = start_nginx(node)
        page = user.visit(url + "/console/", ignore_https_errors=True)
        page.get_by_label("Token").fill(token)
        page.keyboard.press("Enter")
        expect(page.get_by_role("contentinfo")).to_contain_text("Live")
        expect(user.go("cells/shop/terminal").get_by_text("Connected", exact=True)).to_be_visible()
        same(node.sh(f"curl -s -o /dev/null -w '%{{http_code}}' --cacert front.pem {url}/metrics"), "404")

        url = start_nginx(node, "/aether")
        user.origins.append(url.removesuffix("aether"))
        page = user.visit(url + "/console/", ignore_https_errors=True)
        expect(page.get_by_text("not under a path")).to_be_visible()


main()
