namespace Barnabas.Registry.Tests;

public class MissingVersionTests
{
    private const string Key = "{'keytype':'SCHEMA','subject':'a','version':1,'magic':1}";
    private const string Value = "{'subject':'a','version':1,'id':1,'schema':'[]','deleted':false}";

    private readonly RegistryState _state = new();

    [Theory]
    [InlineData("order-1")]
    [InlineData(Key)]
    public void A_skipped_record_does_not_hide_a_missing_version(string key)
    {
        Skip(_state, key);
        Mark(_state.VersionCount + 1, expected: 5, offset: 5);
        Assert.Equal(1, _state.MissingVersions);
    }

    [Fact]
    public void A_version_that_a_malformed_record_has_replaced_is_not_missing()
    {
        RegistryState writer = new();
        writer.Replay(new(Bytes(Key), Bytes(Value)));
        Skip(writer, Key);
        Skip(_state, Key);
        Mark(writer.VersionCount, expected: 2, offset: 2);
        Assert.Equal((1, 0), (writer.VersionCount, _state.MissingVersions));
    }

    [Fact]
    public void A_tombstone_that_overtakes_a_write_is_no_loss()
    {
        _state.Replay(new(Bytes(Key), Bytes(Value)), 0);
        _state.Replay(new(Bytes(Key), null), 1);
        Mark(1, expected: 1, offset: 2);
        Assert.Equal(0, _state.MissingVersions);
    }

    [Theory]
    [InlineData(1, 2, false)]
    [InlineData(2, 2, true)]
    [InlineData(2, 3, false)]
    public void Without_a_digest_the_count_decides_if_the_marker_ends_the_topic(int versions, long end, bool differs)
    {
        _state.Replay(new(Bytes(Key), Bytes(Value)), 0);
        byte[] marker = Bytes($"{{'maxId':1,'versions':{versions},'offset':1,'write':'w'}}");
        _state.Replay(RegistryRecord.MarkerTombstone(Subject.DefaultContext) with { Value = marker }, 1);
        Assert.Equal(differs, _state.Digest.Differs(end));
    }

    private static void Skip(RegistryState state, string key) =>
        Assert.Throws<RegistryException>(() => state.Replay(new(Bytes(key), Bytes("{"))));

    private void Mark(int versions, long expected, long offset) =>
        _state.Replay(RegistryRecord.Marker(Subject.DefaultContext, 1, versions, null, expected, "w"), offset);
}
