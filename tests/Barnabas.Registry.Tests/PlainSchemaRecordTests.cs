namespace Barnabas.Registry.Tests;

public class PlainSchemaRecordTests
{
    private const string Key = "{'keytype':'SCHEMA','subject':':.c:ä','version':12,'magic':1}";
    private const string Value = @"{'subject':'b','version':3,'id':2147483647,'schema':'\'nud800\'','deleted':true}";

    [Theory]
    [InlineData("{'id':1,'id':2}")]
    [InlineData("{'id':1,'references':[{'name':'a','subject':'a','version':1}]}")]
    [InlineData("{'id':1,'deleted':'true'}")]
    [InlineData(@"{'id':1,'schema':'\ud800'}")]
    [InlineData("{'id':1} {}")]
    [InlineData("{'id':1")]
    [InlineData("")]
    public void Other_records_are_left_to_the_general_parser(string value) =>
        Assert.Null(PlainSchemaRecord.TryRead(new RegistryRecord(Bytes(Key), Bytes(value))));

    [Fact]
    public void A_damaged_record_is_declined_or_read_as_by_the_general_parser()
    {
        Random random = new(1);
        int accepted = 0;
        for (int round = 0; round < 2000; round++)
        {
            RegistryRecord record = new(Bytes(Key), Bytes(Value));
            byte[] part = round % 2 == 0 ? record.Key : record.Value!;
            part[random.Next(part.Length)] = part[random.Next(part.Length)];
            if (PlainSchemaRecord.TryRead(record) is { } plain)
            {
                // Only the general parser skips comments.
                RegistryState state = new();
                state.Replay(record with { Key = [.. "/**/"u8, .. record.Key] });
                SchemaVersion version = Assert.Single(state.WithId(plain.Key.Subject.Context, plain.Id));
                Assert.Equal((version.Key, version.IsDeleted), (plain.Key, plain.IsDeleted));
                accepted++;
            }
        }

        Assert.InRange(accepted, 100, 1900);
    }
}
