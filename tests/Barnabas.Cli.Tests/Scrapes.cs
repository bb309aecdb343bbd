namespace Barnabas.Cli.Tests;

internal static class Scrapes
{
    /// <summary>Scrapes the node that serves clients on this port until its page has the line.</summary>
    public static async Task<string[]> UntilAsync(int port, string line)
    {
        using HttpClient http = new(new SocketsHttpHandler { UseProxy = false });
        Uri address = new($"http://127.0.0.1:{port + TestPorts.MetricsDistance}/metrics");
        for (int attempt = 0; ; attempt++)
        {
            string[] page = (await http.GetStringAsync(address)).Split('\n');
            if (page.Contains(line) || attempt == 600)
            {
                Assert.Contains(line, page);
                return page;
            }

            await Task.Delay(100);
        }
    }
}
