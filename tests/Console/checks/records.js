import assert from "node:assert/strict";
import { readFile } from "node:fs/promises";
import { eventually } from "../processes.js";
import { bigNumber, order, orderCount } from "../sample.js";

async function search(tab, fields) {
  for (const label of ["Key", "Text", "Header", "Since", "Until"]) {
    await tab.page
      .getByRole("search")
      .getByLabel(label)
      .fill(fields[label] ?? "");
  }
  await tab.press("Search");
}

async function download(page, click) {
  const [file] = await Promise.all([page.waitForEvent("download"), click()]);
  return readFile(await file.path(), "utf8");
}

export default {
  async "paging shows every record once"({ tab, page }) {
    const keys = () => page.locator("tbody td:nth-child(4)").allTextContents();
    const seen = new Set();
    await tab.go("topics/orders");
    while (seen.size < orderCount) {
      if (seen.size > 0) {
        await tab.press("Older records");
      }
      const shown = await eventually(async () => {
        const now = await keys();
        assert.ok(now.length > 0 && now.every((key) => !seen.has(key)), "the page repeats records");
        return now;
      });
      for (const key of shown) {
        seen.add(key);
      }
    }
    assert.equal(seen.size, orderCount);

    await tab.press("Jump to…");
    await tab.fill({ Partition: "1", Offset: "7" });
    await tab.submit("Jump");
    await eventually(async () => assert.equal(await page.locator("tbody a").last().textContent(), "7"));
  },

  async "search by key, text, header and time; 64-bit numbers stay exact"({ tab, page }) {
    await tab.go("topics/orders");
    await search(tab, { Text: "wild honey" });
    await tab.see(`Search complete · ${orderCount / 5} found`);
    await search(tab, { Header: "source=app" });
    await tab.see("No record matches");
    await search(tab, { Header: "source=web-shop", Text: '"order":7,', Since: "2020-01-01T00:00" });
    await tab.see("Search complete · 1 found");
    await search(tab, { Until: "2020-01-01T00:00" });
    await tab.see("No record matches");
    assert.ok(page.url().endsWith(`until=${Date.parse("2020-01-01T00:00+05:30")}`), "times are local");

    await search(tab, { Key: "order-42" });
    await tab.row("order-42").getByRole("link").click();
    await page.reload();
    await tab.see(`"trace": ${bigNumber}`, tab.dialog);
    assert.equal(await download(page, () => page.getByRole("link", { name: "Raw bytes" }).first().click()), "order-42");
    await tab.press("Close");

    await tab.press("Export");
    const exported = await download(page, () => tab.submit("Download"));
    assert.equal(exported.trim().split("\n").length, 1);
    assert.ok(exported.includes(bigNumber));
  },

  async "page through matches, filter fields, and resend a selection"({ tab, page, cluster, screenshots }) {
    await cluster.createTopic("retries", "--partitions", "1");
    await tab.go("topics/orders?text=ORDER&ignoreCase=true");
    await tab.see("200 found");
    await tab.press("Older matches");
    await tab.see(`Search complete · ${orderCount - 200} found`);

    await page.getByLabel("Fields").fill("order >= 7 and order < 9 and header.source = web-shop");
    await search(tab, {});
    await tab.see("Search complete · 2 found");
    await tab.row("order-7").getByRole("checkbox").check();
    await tab.press("Select all shown");
    await tab.assertAccessible("selection", screenshots);
    await tab.press("Resend…");
    await tab.fill({ "To topic": "retries" });
    await tab.assertAccessible("resend", screenshots);
    await tab.submit("Resend");
    const copies = await cluster.kcat(["-C", "-t", "retries", "-e", "-q", "-f", "%h %k|%s\n"]);
    assert.deepEqual(
      copies.trim().split("\n").sort(),
      [7, 8].map((number) => `source=web-shop ${order(number)}`),
    );

    await tab.go("topics/retries?valueFormat=hex&record=0-0");
    await tab.see("0000 7b 22 6f 72 64 65 72 22", tab.dialog);
    await tab.assertAccessible("hex-dump", screenshots);
    await tab.press("Resend…");
    await tab.submit("Resend");
    await tab.see("3 records, newest first");

    await tab.go("topics/payments");
    await tab.see(/^Pending$/);
    await tab.press("Export");
    await tab.see("aborted and open transactions", tab.dialog);
    await tab.fill({ "At most": "2" });
    await tab.assertAccessible("export", screenshots);
    const [file] = await Promise.all([page.waitForEvent("download"), tab.submit("Download")]);
    assert.equal(file.suggestedFilename(), "payments-incomplete.jsonl");

    await tab.go("topics/payments?partition=99");
    await tab.press("Export");
    await tab.press("Download");
    await tab.see(/partition must be/, tab.dialog);
    await tab.press("Cancel");

    await tab.go("topics/payments?committed=true&text=pending");
    await tab.see("No record matches");
    await tab.see("ends before its first open transaction");
    await tab.assertAccessible("only-committed", screenshots);
  },

  async "cancelling a search ends its request"({ tab, page }) {
    // A search of so few records is over at once, so its request is held back.
    await page.route("**/api/records/search?*", () => {});
    await Promise.all([page.waitForRequest("**/api/records/search?*"), tab.go("topics/orders?text=tea")]);
    await page.getByRole("progressbar", { name: "Progress of the search" }).waitFor();
    await Promise.all([
      page.waitForEvent("requestfailed", (request) => request.url().includes("search")),
      tab.press("Cancel"),
    ]);
    await tab.see("Cancelled");
    assert.equal(await page.getByText("Connection lost").count(), 0);
  },

  async "produce, follow live and change the format"({ tab, page, cluster, screenshots }) {
    await cluster.createTopic("live", "--partitions", "1");
    await tab.go("topics/live");
    await tab.press("Produce");
    await tab.fill({ Key: "k1", Value: "not hex", "Value is": "hex", Headers: "a=1\nb=x=y" });
    await tab.press("Produce");
    await tab.see(/hex/i, tab.dialog.getByRole("alert"));
    await tab.assertAccessible("produce", screenshots);
    await tab.fill({ Value: `{"n": ${bigNumber}}`, "Value is": "text" });
    await tab.submit("Produce");
    await tab.row("k1").waitFor();
    assert.equal(
      await cluster.kcat(["-C", "-t", "live", "-e", "-q", "-f", "%k %h %s"]),
      `k1 a=1,b=x=y {"n": ${bigNumber}}`,
    );

    await tab.press("Follow live");
    await tab.see(/^Live$/);
    await cluster.produce("live", ["k2|from kcat"]);
    await tab.row("from kcat").waitFor();
    await tab.assertAccessible("follow", screenshots);

    await tab.press("Stop following");
    await page.getByLabel("Format of keys").selectOption("hex");
    await tab.row(/6b ?32/i).waitFor();
  },
};
