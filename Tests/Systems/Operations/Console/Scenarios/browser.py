"""Chromium in front of a scenario's daemon."""

import contextlib
import os
import re

from axe_playwright_python.sync_playwright import Axe
from node import PATIENCE, PROJECT, free_port, main, read, same, scenario, until, write
from playwright.sync_api import expect, sync_playwright

__all__ = ["PATIENCE", "PROJECT", "SITE", "console", "expect", "free_port", "main", "read", "same", "scenario", "until", "write"]
expect.set_options(timeout=PATIENCE * 1000)
# AETHER_CONSOLE=.build/console/site tries changed pages without building the daemon again.
SITE = {"folder": os.path.abspath(os.environ["AETHER_CONSOLE"])} if "AETHER_CONSOLE" in os.environ else {}
RECORD_TEXTS = """(element) => {
    const texts = [element.innerText];
    new MutationObserver(() => texts.push(element.innerText)).observe(element, { childList: true });
    return texts;
}"""


class Console:
    def __init__(self, node, browser):
        self.node, self.browser, self.faults = node, browser, []
        self.page = self.address = None
        self.origins = ["blob:", "data:"]

    def link(self, token=None, options=""):
        """An address that signs in: as the holder of the token, or over the local socket."""
        return self.node.sh((f"AETHER_TOKEN={token} " if token else "") + f"aether console --no-open {options}")

    def visit(self, link, width=1440, height=900, **options):
        """Loads an address of the console in a new browser context."""
        context = self.browser.new_context(viewport={"width": width, "height": height}, **options)
        context.set_default_timeout(PATIENCE * 1000)
        page = self.page = context.new_page()
        self.address = link.partition("#")[0]
        self.origins.append(self.address.removesuffix("console/"))
        page.on("pageerror", lambda error: self.faults.append(error.stack or error.message))
        page.on("console", lambda line: "Content Security Policy" in line.text and self.faults.append(line.text))
        page.on("request", lambda request: request.url.startswith(tuple(self.origins)) or self.faults.append(request.url))
        page.goto(link)
        return page

    def open(self, token=None, width=1440, height=900, **options):
        """Signs in, in a new browser context."""
        page = self.visit(self.link(token), width, height, **options)
        expect(page.get_by_role("contentinfo")).to_contain_text("Live")
        return page

    def go(self, path):
        """Such as processes/hello%2Fweb/logs."""
        self.page.goto(f"{self.address}#/{path}")
        return self.page

    def press(self, name, role="button", within=None):
        """Activates a button or link with the keyboard, once it is enabled; in the open dialog if there is one."""
        # One selector, so that the scope follows a dialog that opens or closes during the wait.
        scope = within or self.page.locator("dialog[open], body:not(:has(dialog[open])) main").last
        scope.get_by_role(role, name=name, exact=True, disabled=False).press("Enter")

    def type_in_dialog(self, text):
        """Types once a field of an open dialog has the focus."""
        expect(self.page.locator("dialog[open] :is(input, textarea):focus")).to_be_attached()
        self.page.keyboard.type(text)

    @contextlib.contextmanager
    def expect_toast(self, pattern):
        """The block causes a toast that matches. The page records toasts, since they go after a few seconds."""
        texts = self.page.locator(".toasts").evaluate_handle(RECORD_TEXTS)
        yield
        until(lambda: any(re.search(pattern, text) for text in texts.json_value()))

    def command(self, line):
        expect(self.page.get_by_role("contentinfo").locator("code")).to_have_text(line)

    def check(self):
        """Nothing serious by axe, and nothing wider than the window."""
        expect(self.page.locator(".loading")).to_have_count(0)
        found = Axe().run(self.page).response["violations"]
        serious = [each for each in found if each["impact"] in ["serious", "critical"]]
        same([(each["id"], node["html"][:200], node["failureSummary"]) for each in serious for node in each["nodes"][:2]], [])
        assert self.page.evaluate("document.documentElement.scrollWidth <= innerWidth")

    def shoot(self, path, width=1440, height=900, scheme="light"):
        self.page.set_viewport_size({"width": width, "height": height})
        self.page.emulate_media(color_scheme=scheme)
        self.page.evaluate("new Promise((done) => requestAnimationFrame(() => requestAnimationFrame(done)))")
        self.page.screenshot(path=path)


@contextlib.contextmanager
def console(node, **configuration):
    """Starts the daemon, unless it runs, and opens the console as an administrator."""
    if not node.daemon:
        own = {"listen": f"127.0.0.1:{free_port()}"} | SITE | configuration.get("console", {})
        node.start(**{"agents": {"spares": 0}} | configuration | {"console": own})
    with sync_playwright() as playwright:
        browser = playwright.chromium.launch(executable_path="/usr/bin/chromium-headless-shell", args=["--disable-gpu"])
        user = Console(node, browser)
        try:
            user.open()
            yield user
            same(user.faults, [])
        except Exception:
            with contextlib.suppress(Exception):
                print(user.faults, user.page.locator("body").inner_text(timeout=5000)[-2000:], flush=True)
            raise
        finally:
            browser.close()
