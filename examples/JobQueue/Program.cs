using Barnabas.Client;
using Barnabas.Client.Testing;
using Barnabas.Examples.JobQueue;

// Without the address of a cluster, the example brings its own broker.
await using EmbeddedBroker? broker = args.Length == 0 ? await EmbeddedBroker.StartAsync() : null;
ClientOptions client = new() { BootstrapServers = broker?.BootstrapServers ?? args[0] };
using CancellationTokenSource timeout = new(TimeSpan.FromMinutes(2));
try
{
    await new Thumbnails(client, $"thumbnails-{DateTime.Now:HHmmss}", Console.Out).RunAsync(timeout.Token);
    return 0;
}
catch (Exception error) when (error is KafkaException or OperationCanceledException)
{
    await Console.Error.WriteLineAsync(timeout.IsCancellationRequested
        ? "The jobs did not finish. Dead letters need share.version 2: see barnabas features describe."
        : error.Message);
    return 1;
}
