using System.Collections.Concurrent;
using Barnabas.Kernel;

namespace Barnabas.Client.Tests;

/// <summary>How events reach the application.</summary>
public sealed class ClientEventsTests
{
    private static readonly ClientEvent Missing = ClientEvent.TopicMissing("t");

    private readonly BlockingCollection<ClientEvent> _received = [];

    [Fact]
    public void What_repeats_is_told_once_in_a_while()
    {
        ClientEvents events = new(_received.Add);
        events.Raise(Missing, default);
        events.Raise(Missing, default);
        events.Raise(ClientEvent.TopicMissing("u"), default);
        events.Raise(Missing, default(MonotonicTime) + ClientEvents.RepeatInterval);
        Assert.Equal(Missing, Take());
        Assert.Equal("u", Take().Subject);
        Assert.EndsWith("(1 more since the last report)", Take().Message, StringComparison.Ordinal);
    }

    [Fact]
    public void Each_error_is_told()
    {
        ClientEvents events = new(_received.Add);
        ClientEvent lost = new(ClientEventLevel.Error, ClientEventKind.DeliveryFailed, "lost");
        events.Raise(lost, default);
        events.Raise(lost, default);
        Assert.Equal((lost, lost), (Take(), Take()));
    }

    [Fact]
    public void What_is_harmless_does_not_hide_what_is_not()
    {
        ClientEvents events = new(_received.Add);
        events.Raise(ClientEvent.CommitFailed("g", new TimeoutException(), isLast: false), default);
        events.Raise(ClientEvent.CommitFailed("g", new TimeoutException(), isLast: true), default);
        Assert.Equal(
            (ClientEventLevel.Information, ClientEventLevel.Warning), (Take().Level, Take().Level));
    }

    /// <summary>The process may end when its clients are closed.</summary>
    [Fact]
    public async Task Closing_a_client_waits_for_its_events()
    {
        await using (new KafkaProducer<Null, int>(new ProducerOptions
        {
            BootstrapServers = ClosedPort.Address,
            IgnoredProperties = ["log_level"],
            EventRaised = clientEvent =>
            {
                Thread.Sleep(200);
                _received.Add(clientEvent);
            },
        }))
        {
        }

        Assert.Contains(_received, static clientEvent => clientEvent.Kind == ClientEventKind.PropertiesIgnored);
    }

    /// <summary>Otherwise an application that waits for a client in its callback would wait for itself.</summary>
    [Fact]
    public void Callbacks_run_after_one_another_and_not_on_the_thread_of_the_client()
    {
        int thread = Environment.CurrentManagedThreadId;
        using ManualResetEventSlim raised = new();
        ClientEvents events = new(clientEvent =>
        {
            Assert.True(raised.Wait(TimeSpan.FromSeconds(30)));
            _received.Add(clientEvent with { Message = $"{Environment.CurrentManagedThreadId == thread}" });
            throw new InvalidOperationException(clientEvent.Message);
        });
        events.Raise(Missing, default);
        events.Raise(ClientEvent.TopicMissing("u"), default);
        raised.Set();
        Assert.Equal(Missing with { Message = "False" }, Take());
        Assert.Equal("u", Take().Subject);
    }

    private ClientEvent Take()
    {
        Assert.True(_received.TryTake(out ClientEvent? one, TimeSpan.FromSeconds(30)));
        return one;
    }
}
