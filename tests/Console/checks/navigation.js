import assert from "node:assert/strict";
import { eventually } from "../processes.js";

export default {
  async "the keyboard reaches a topic, a record and a dialog"({ tab, page }) {
    const focused = () => page.evaluate(() => document.activeElement.textContent);
    await tab.go("groups");
    await tab.see("billing");
    await page.keyboard.press("/");
    await page.keyboard.type("ship");
    await tab.row("billing").waitFor({ state: "detached" });

    await page.keyboard.press("Control+k");
    await tab.dialog.waitFor();
    await page.keyboard.type("orders");
    await page.getByRole("option", { name: "orders", selected: true }).waitFor();
    await page.keyboard.press("Enter");
    await tab.see("espresso beans");

    await page.keyboard.press("Tab");
    await page.keyboard.press("Tab");
    assert.equal(await focused(), "Add partitions");
    await page.keyboard.press("Enter");
    await tab.see("New total");
    await page.keyboard.press("Escape");
    await tab.dialog.waitFor({ state: "detached" });
    assert.equal(await focused(), "Add partitions");

    await page.locator("tbody a").first().press("Enter");
    await tab.see("web-shop", tab.dialog);
  },

  async "a link restores the filter, the order and the page of a list"({ tab, page, cluster }) {
    await cluster.createTopic("wide", "--partitions", "60", "--replication-factor", "1");
    await tab.go("partitions");
    await page.getByRole("searchbox").fill("wide");
    await tab.see("1–50 of 60");
    assert.equal(await tab.row("wide").count(), 50);
    await tab.press("Partition");
    await tab.press("Partition");
    await tab.press("Next page");
    await tab.see("51–60 of 60");

    await page.reload();
    await tab.see("51–60 of 60");
    assert.equal(await page.getByRole("searchbox").inputValue(), "wide");
    assert.deepEqual(
      (await page.locator("tbody td:nth-child(2)").allTextContents()).map(Number),
      [9, 8, 7, 6, 5, 4, 3, 2, 1, 0],
    );
    await cluster.tool("topics", "--delete", "--topic", "wide");
  },

  async "wrong links end in a message"({ tab, page }) {
    const links = {
      nowhere: "The console has no such page",
      "nodes/17": "The cluster has no such node",
      "groups/%E0%A4": "Not found",
      "topics?page=99": "Past the end",
      "topics/orders?since=yesterday": "Check your input",
      "topics/orders?record=0-99999": "Not found",
    };
    for (const [path, message] of Object.entries(links)) {
      await tab.go(path);
      await tab.see(message);
    }
    await tab.press("Close");
    await eventually(() => assert.ok(page.url().endsWith("#/topics/orders")));
  },

  async "the menu unfolds in a narrow window"({ tab, page }) {
    await page.setViewportSize({ width: 375, height: 760 });
    await tab.go("users");
    await tab.press("Menu");
    await page.getByRole("link", { name: "Quotas" }).click();
    await tab.see("1 MiB/s");
    assert.equal(await page.getByRole("link", { name: "Quotas" }).count(), 0);
  },
};
