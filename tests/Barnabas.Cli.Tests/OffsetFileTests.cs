using Barnabas.Kernel;

namespace Barnabas.Cli.Tests;

/// <summary>CSV files with offsets, as spreadsheets, people and Kafka's tool write them.</summary>
public sealed class OffsetFileTests : IDisposable
{
    private readonly string _path = Path.GetTempFileName();

    public void Dispose() => File.Delete(_path);

    [Theory]
    [InlineData("a,0,5\nb-c,1,6\n")]
    [InlineData("\uFEFFa,0,5\r\nb-c,1,6")]
    [InlineData("a,0,5\rb-c,1,6\r")]
    [InlineData("a;0;5\nb-c;1;6\n\n")]
    [InlineData("sep=;\na;0;5\n;;\nb-c;1;6\n")]
    [InlineData("a\t0\t5\nb-c\t1\t6\t\t\n")]
    [InlineData("\"a\",\"0\",\"5\"\n,,\n\"b-c\", 1 ,6 \n")]
    [InlineData("group,a,0,5\nother,a,0,7\ngroup,b-c,1,6\n")]
    [InlineData("group,a,0,5\nb-c,1,6\n")]
    [InlineData("# Before the move, by Anna\na,0,5\nb-c,1,6\n")]
    [InlineData("topic,partition,offset\na,0,5\ntopic,partition,offset\nb-c,1,6\n")]
    [InlineData("NEW-OFFSET;Note;Partition;Topic;Group ID\n5;a, b, c;0;a;group\n6;;1;b-c;group\n")]
    public void A_file_may_come_from_a_spreadsheet(string content) => Assert.Equal(
        new Dictionary<TopicPartition, long> { [new("a", 0)] = 5, [new("b-c", 1)] = 6 },
        Read(content, "group")["group"]);

    [Fact]
    public void A_row_names_its_group_unless_there_is_only_one()
    {
        Assert.Equal(["=2+2", "sales,eu"], Read("\"=2+2\",a,0,5\n\"sales,eu\",a,0,6\n\n", null).Keys);
        CommandFailure failure = Assert.Throws<CommandFailure>(() => Read("g,a,0,5\na,0,6", null));
        Assert.Contains("line 2: 'a,0,6' does not name its group", failure.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("a,0,\"1,200\"\na,1,35", "line 1: 'a,0,\"1,200\"' has the offset '1,200'")]
    [InlineData("a,1,35\r\n\r\na,0,1,200", "line 3: 'a,0,1,200' has 4 cells, but line 1 has 3")]
    [InlineData("topic,partition,offset\na,0,1,200", "line 2: 'a,0,1,200' has more cells than the header")]
    [InlineData("topic,partition,offset,note\na,0,1,200,", "line 2: 'a,0,1,200,' has more cells than the header")]
    [InlineData("topic,partition,offset\na,0,", "line 2: 'a,0,' has no offset")]
    [InlineData("topic,partition,current-offset,new-offset\na,0,5,6", "name these columns once each")]
    [InlineData("a,0,5\na,1", "line 2: 'a,1'")]
    [InlineData("a,0,5\na,1,5.0", "line 2: 'a,1,5.0'")]
    [InlineData("a,0,1.2E+11", "line 1: 'a,0,1.2E+11'")]
    [InlineData("a,4294967296,5", "has the partition '4294967296'")]
    [InlineData("a,0,5\n\"a,1,5\na,2,5", "line 2: a quote is not closed")]
    [InlineData("a,0,5\na,0,6", "line 2: partition a-0 was named before")]
    [InlineData("topic,partition,offset\n", "has no line topic,partition,offset")]
    [InlineData("", "has no line topic,partition,offset")]
    public void A_row_that_cannot_be_read_is_an_error_with_its_line(string content, string error) => Assert.Contains(
        error, Assert.Throws<CommandFailure>(() => Read(content, "group")).Message, StringComparison.Ordinal);

    [Theory]
    [InlineData("orders team", "orders team")]
    [InlineData("#7", "#7")]
    [InlineData("sales,eu", "\"sales,eu\"")]
    [InlineData("a;b;c;d", "\"a;b;c;d\"")]
    [InlineData("say \"hi\"", "\"say \"\"hi\"\"\"")]
    [InlineData("two\r\nlines", "\"two\r\nlines\"")]
    [InlineData(" padded ", "\" padded \"")]
    [InlineData("=2+2", "\"'=2+2\"")]
    [InlineData("@sum(1)", "\"'@sum(1)\"")]
    [InlineData("'=2+2", "\"''=2+2\"")]
    [InlineData("'quoted'", "\"'quoted'\"")]
    public void An_export_has_no_formula_and_is_read_back(string group, string cell)
    {
        string row = OffsetFile.RowOf(group, new TopicPartition("a", 0), 5);
        Assert.Equal($"{cell},a,0,5", row);
        Assert.Equal(5, Read($"{row}\n", null)[group][new TopicPartition("a", 0)]);
    }

    private IReadOnlyDictionary<string, Dictionary<TopicPartition, long>> Read(string content, string? onlyGroup)
    {
        File.WriteAllText(_path, content);
        return OffsetFile.Read(new FileInfo(_path), onlyGroup, new Messages(OutputFormat.Text)).Offsets;
    }
}
