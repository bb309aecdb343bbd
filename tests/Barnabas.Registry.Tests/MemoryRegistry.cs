using System.Text;

namespace Barnabas.Registry.Tests;

/// <summary>The REST API over a list of records. Before each request the list is compacted and replayed.</summary>
internal sealed class MemoryRegistry
{
    public List<RegistryRecord> Records { get; } = [];

    public RegistryRequest.AccessCheck? Access { get; set; }

    public bool SkipsMalformed { get; init; }

    public SteppingClock Clock { get; } = new();

    public IEnumerable<string> Lines => Records.Select(static record =>
        $"{Encoding.UTF8.GetString(record.Key)} {Encoding.UTF8.GetString(record.Value ?? [])}".Replace('"', '\''));

    public void Append(string key, string value) => Records.Add(new RegistryRecord(Bytes(key), Bytes(value)));

    public RegistryResponse Call(string line, string body = "")
    {
        RegistryState state = new();
        Enumerable.Reverse(Records).DistinctBy(static record => Convert.ToHexString(record.Key))
            .Where(static record => record.Value is not null).Reverse().ToList().ForEach(Replay);
        RegistryRequest request = Request(line, body, Access);
        Decision decision = RestApi.Decide(state, request, Clock);
        Assert.Equal(decision.Response.Body, (IdLookup.TryFromMemory(state, request) ?? decision.Response).Body);
        Records.AddRange(decision.Change?.Records ?? []);
        int expected = state.VersionCount + (decision.Change?.AddedVersions ?? 0);
        string digest = state.Digest.After(decision.Change?.Records ?? []);
        decision.Change?.Records.ToList().ForEach(Replay);
        Assert.Equal((expected, digest), (state.VersionCount, state.Digest.After([])));
        return decision.Response;

        void Replay(RegistryRecord record)
        {
            try
            {
                state.Replay(record);
            }
            catch (RegistryException) when (SkipsMalformed)
            {
                // As the reader of the topic does.
            }
        }
    }

    public string Ok(string line, string body = "")
    {
        RegistryResponse response = Call(line, body);
        Assert.True(response.Status == 200, response.Text());
        return response.Text();
    }

    /// <summary>Returns the message.</summary>
    public string Refuses(int code, string line, string body = "")
    {
        int before = Records.Count;
        RegistryResponse response = Call(line, body);
        Assert.Equal($"{code}", response.Field("error_code"));
        Assert.Equal(($"{code}"[..3], before), ($"{response.Status}", Records.Count));
        return response.Field("message");
    }

    /// <summary>Returns the id.</summary>
    public string Register(string subject, string schema, string more = "") =>
        Call($"POST /subjects/{subject}/versions", Body(schema, more)).Field("id");
}
