using System.Globalization;
using Barnabas.Kernel;
using Barnabas.Protocol;

namespace Barnabas.Broker.Tests;

/// <summary>
/// Serves ListGroups: answers with as many bytes as the request asks for, or parks it until the test answers. The body
/// is one states filter: "now:N", "park", "hold:N", "alone", "bad" or "throw".
/// </summary>
/// <param name="api">Produce for requests that may start behind one that waits; their bodies stay the same.</param>
internal sealed class ScriptedHandler(ApiKey api = ApiKey.ListGroups) : RequestHandler
{
    public List<ParkedRequest> Parked { get; } = [];

    public int Handled { get; private set; }

    public override ApiKey Api => api;

    public override AccessRule Access => AccessRule.Open;

    public static byte[] Ask(string what, int correlationId = 7, int padding = 0, ApiKey api = ApiKey.ListGroups)
    {
        ListGroupsRequest request = new() { StatesFilter = [what] };
        for (int left = padding; left > 0; left -= 30_000)
        {
            request.StatesFilter.Add(new string('p', Math.Min(left, 30_000)));
        }

        return Wire.Frame((short)api, 4, Wire.Body(request, 4), correlationId);
    }

    public override bool Handle(Request request, Span<byte> frame, int bodyStart)
    {
        Handled++;
        KafkaReader reader = new(frame[bodyStart..]);
        ListGroupsRequest message = new();
        message.Read(ref reader, request.Version);
        Assert.DoesNotContain(message.StatesFilter.Skip(1), static text => text.AsSpan().ContainsAnyExcept('p'));
        string what = message.StatesFilter[0];
        switch (what.Split(':')[0])
        {
            case "park" or "hold" or "alone":
                request.StopsReading = what == "alone";
                ParkedRequest parked = new(request)
                {
                    HeldBytes = what.StartsWith("hold:", StringComparison.Ordinal) ? NumberIn(what) : 0,
                };
                request.Parked = parked;
                Parked.Add(parked);
                return true;
            case "bad":
                return false;
            case "throw":
                throw new InvalidOperationException("as asked");
            default:
                Answer(request, NumberIn(what));
                return true;
        }
    }

    private static int NumberIn(string what) =>
        int.Parse(what.AsSpan(what.IndexOf(':', StringComparison.Ordinal) + 1), CultureInfo.InvariantCulture);

    public static void Answer(Request request, int bytes)
    {
        ListGroupsResponse response = new();
        for (int left = bytes; left > 0; left -= 30_000)
        {
            response.Groups.Add(new() { GroupId = new string('g', Math.Min(left, 30_000)) });
        }

        request.Reply(response);
    }

    internal sealed class ParkedRequest(Request request) : IParkedRequest
    {
        public Request Request => request;

        public int HeldBytes { get; init; }

        public bool IsCancelled { get; private set; }

        public bool IsAnswered { get; private set; }

        public void Answer(int bytes)
        {
            IsAnswered = true;
            ScriptedHandler.Answer(request, bytes);
        }

        public void Cancel()
        {
            IsCancelled = true;
            request.EndWithoutReply();
        }
    }
}
