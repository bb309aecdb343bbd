using Barnabas.Kernel;
using Barnabas.Protocol;

namespace Barnabas.Client.Tests;

/// <summary>A SASL session is renewed on its connection (KIP-368). The peer accepts no second one.</summary>
public sealed class ReauthenticationTests
{
    private static readonly TimeSpan Limit = TimeSpan.FromSeconds(60);

    private readonly SteppedTime _time = new();

    [Fact]
    public async Task Requests_wait_for_each_renewal_and_keep_their_order()
    {
        await using FakePeer peer = new();
        int tokens = 0;
        await using KafkaConnection connection = await OpenAsync(peer, _ => new($"token{++tokens}"));
        for (int session = 1; session <= 2; session++)
        {
            _time.Advance(TimeSpan.FromSeconds(84));
            Task early =
                connection.SendAsync<HeartbeatResponse>(new HeartbeatRequest(), timeout: TimeSpan.FromHours(1));
            FakePeer.Request unanswered = await ExpectAsync(peer, ApiKey.Heartbeat);
            _time.Advance(TimeSpan.FromSeconds(12));
            Assert.True(connection.IsOpen);
            // As many as a connection takes: the renewal must not wait for room.
            List<Task> late = [connection.SendAsync<LeaveGroupResponse>(new LeaveGroupRequest())];
            late.AddRange(
                Enumerable.Range(0, 64).Select(_ => connection.SendAsync<HeartbeatResponse>(new HeartbeatRequest())));
            Assert.False(peer.HasRequest);
            await peer.AnswerAsync(unanswered, new HeartbeatResponse());
            await early;

            await AuthenticateAsync(peer);
            await peer.AnswerAsync(await ExpectAsync(peer, ApiKey.LeaveGroup), new LeaveGroupResponse());
            for (int i = 0; i < 64; i++)
            {
                await peer.AnswerAsync(await ExpectAsync(peer, ApiKey.Heartbeat), new HeartbeatResponse());
            }

            await Task.WhenAll(late).WaitAsync(Limit);
            Assert.Equal(session + 1, tokens);
        }
    }

    [Fact]
    public async Task A_refusal_closes_the_connection_and_requests_can_be_retried()
    {
        await using FakePeer peer = new();
        await using KafkaConnection connection = await OpenAsync(peer, static _ => new("token"));
        _time.Advance(TimeSpan.FromSeconds(96));
        Task request = connection.SendAsync<HeartbeatResponse>(new HeartbeatRequest());
        await peer.AnswerAsync(await ExpectAsync(peer, ApiKey.SaslHandshake), new SaslHandshakeResponse());
        await peer.AnswerAsync(
            await ExpectAsync(peer, ApiKey.SaslAuthenticate),
            new SaslAuthenticateResponse
            {
                ErrorCode = (short)ErrorCode.SaslAuthenticationFailed,
                ErrorMessage = "expired",
            });
        KafkaException error = await Assert.ThrowsAsync<KafkaException>(() => request.WaitAsync(Limit));
        Assert.True(error.IsRetriable);
        Assert.Contains("expired", error.Message, StringComparison.Ordinal);
        Assert.False(connection.IsOpen);
    }

    [Fact]
    public async Task A_token_that_never_comes_does_not_hold_requests_for_ever()
    {
        await using FakePeer peer = new();
        int tokens = 0;
        TaskCompletionSource asked = new(TaskCreationOptions.RunContinuationsAsynchronously);
        await using KafkaConnection connection = await OpenAsync(
            peer, _ => ++tokens > 1 && asked.TrySetResult() ? new(new TaskCompletionSource<string>().Task) : new("a"));
        _time.Advance(TimeSpan.FromSeconds(96));
        Task request = connection.SendAsync<HeartbeatResponse>(new HeartbeatRequest());
        await peer.AnswerAsync(await ExpectAsync(peer, ApiKey.SaslHandshake), new SaslHandshakeResponse());
        await asked.Task.WaitAsync(Limit);
        _time.Advance(TimeSpan.FromSeconds(11));
        KafkaException error = await Assert.ThrowsAsync<KafkaException>(() => request.WaitAsync(Limit));
        Assert.Contains("failed: timed out while getting the credentials", error.Message, StringComparison.Ordinal);
    }

    private async Task<KafkaConnection> OpenAsync(FakePeer peer, Func<CancellationToken, ValueTask<string>> token)
    {
        Task<KafkaConnection> opening = KafkaConnection.OpenAsync(
            peer.Address, peer.Options with { Time = _time, Sasl = SaslCredentials.OAuthBearer(token) }, default);
        await peer.AcceptAsync();
        await AuthenticateAsync(peer);
        return await opening;
    }

    private static async Task AuthenticateAsync(FakePeer peer)
    {
        await peer.AnswerAsync(await ExpectAsync(peer, ApiKey.SaslHandshake), new SaslHandshakeResponse());
        await peer.AnswerAsync(
            await ExpectAsync(peer, ApiKey.SaslAuthenticate),
            new SaslAuthenticateResponse { SessionLifetimeMs = 100_000 });
    }

    private static async Task<FakePeer.Request> ExpectAsync(FakePeer peer, ApiKey key)
    {
        FakePeer.Request request = await peer.ReceiveAsync().WaitAsync(Limit);
        Assert.Equal(key, request.Key);
        return request;
    }
}
