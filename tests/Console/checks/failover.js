import assert from "node:assert/strict";
import { eventually } from "../processes.js";

export default {
  async "the page shows a failover and the recovery without a reload"({ tab, page, cluster, screenshots }) {
    const leaders = () => page.locator("tbody td:nth-child(3)").allTextContents();
    await tab.go("topics/orders/partitions");
    await eventually(async () => assert.ok((await leaders()).includes("Node 3")));

    await cluster.nodes[2].kill();
    await eventually(async () => {
      assert.equal(await tab.row("Under-replicated").count(), 6);
      const elected = (await cluster.partitions("orders")).map(({ leader }) => `Node ${leader}`);
      assert.ok(!elected.includes("Node 3"));
      assert.deepEqual(await leaders(), elected);
    });
    await tab.assertAccessible("failover", screenshots);
    await tab.press("Diagnose orders-0");
    await tab.see(/broker 3/i, tab.dialog);
    await tab.see("Current state");
    await tab.assertAccessible("diagnosis", screenshots);

    await tab.go("nodes/2");
    await tab.press("Safe to stop?");
    await tab.see("No, do not stop it now");
    await tab.go("");
    await tab.see(/broker 3/i, page.locator(".health"));
    await tab.see("Next step");
    await tab.assertAccessible("unhealthy", screenshots);

    await cluster.nodes[2].start();
    await tab.see("The cluster is healthy");
  },

  async "the page reconnects when its own node comes back"({ tab, page, cluster, screenshots }) {
    await cluster.createTopic("restart", "--partitions", "1");
    await tab.go("topics/restart?follow=true");
    await tab.see(/^Live$/);
    await cluster.nodes[0].kill();
    await tab.see("Connection lost");
    await tab.assertAccessible("offline", screenshots);

    await cluster.nodes[0].start();
    await page.getByText("Connection lost").waitFor({ state: "detached" });
    await tab.see(/^Live$/);
    await tab.see("The stream was interrupted");
    await eventually(async () => assert.equal((await cluster.partitions("restart"))[0].isrs.length, 3));
    // The new process does not know the page's token against CSRF.
    await tab.press("Produce");
    await tab.fill({ Value: "after the restart" });
    await tab.submit("Produce");
    await tab.row("after the restart").waitFor();
  },
};
