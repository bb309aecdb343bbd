using System.Text;
using Barnabas.Kernel;

namespace Barnabas.Cli.Tests;

/// <summary>Files of the partition and performance tools, as editors, spreadsheets and people write them.</summary>
public sealed class UserFileTests : IDisposable
{
    private readonly string _path = Path.GetTempFileName();
    private readonly Messages _messages = new(OutputFormat.Text);

    public void Dispose() => File.Delete(_path);

    [Theory]
    [InlineData("a\nb\n", "a b")]
    [InlineData("a\nb", "a b")]
    [InlineData("a\n\nb\n", " a b")]
    public void Values_to_produce_end_with_their_delimiter(string content, string values)
    {
        Payloads payloads = new(Write(content), "\n", _messages);
        Assert.Equal(values, string.Join(' ', Enumerable.Range(0, 100)
            .Select(number => Encoding.UTF8.GetString(payloads.Next(number, isNumber: false).Span))
            .Distinct().Order(StringComparer.Ordinal)));
    }

    [Fact]
    public void Keys_are_numbers_below_a_limit()
    {
        Assert.Null(new RecordKeys(null, null).Next(1));
        Assert.Equal("0 1 2 0 1 2 0", Keys(null));
        Assert.Equal(Keys(new Random(1)), Keys(new Random(1)));
        Assert.NotEqual(Keys(new Random(1)), Keys(new Random(2)));
        Assert.Equal(" 012", string.Concat(Keys(new Random(1)).Distinct().Order()));

        static string Keys(Random? random)
        {
            RecordKeys keys = new(3, random);
            return string.Join(' ', Enumerable.Range(0, 7)
                .Select(number => Encoding.UTF8.GetString(keys.Next(number)!.Value.Span)));
        }
    }

    [Theory]
    [InlineData("{'partitions': [{'topic': 'a', 'partition': '0', 'replicas': [1]}]}", "'partition' must be a whole")]
    [InlineData("{'partitions': [{'topic': 'a', 'partition': 0.5, 'replicas': [1]}]}", "'partition' must be a whole")]
    [InlineData("{'partitions': [{'topic': 'a', 'partition': -1, 'replicas': [1]}]}", "'partition' must be the number")]
    [InlineData("{'partitions': [{'topic': null, 'partition': 0, 'replicas': [1]}]}", "'topic' must be a text")]
    [InlineData("{'partitions': [{'topic': 'a', 'partition': 0, 'replicas': '1'}]}", "'replicas' must be a list")]
    [InlineData("{'partitions': [{'topic': 'a', 'partition': 0, 'replicas': ['1']}]}", "'replicas' must be a list")]
    [InlineData("{'partitions': [{'partition': 0, 'replicas': [1]}]}", "'topic' is missing")]
    [InlineData("{'partitions': [{'topic': 'a', 'partition': 0, 'replicas': [1], 'log_dirs': ['Any']}]}", "or 'any'")]
    [InlineData("{'partitions': ['a-0']}", "'topic' is missing")]
    [InlineData("{'partitions': {'topic': 'a'}}", "'partitions' must be a list")]
    [InlineData("[{'topic': 'a'}]", "'partitions' is missing")]
    [InlineData("{'version': '1', 'partitions': []}", "version field value '1'")]
    [InlineData("{'partitions': [],\n}", "line 2: the input is not valid JSON")]
    [InlineData("{'partitions': [{'topic': 'a', 'partition': 0, 'replicas': [1]}], 'partitions': []}", "Duplicate")]
    [InlineData("{'partitions': [{'topic': '\\ud800', 'partition': 0, 'replicas': [1]}]}", "not a Unicode character")]
    public void What_is_wrong_with_a_file_with_partitions_is_told(string content, string error)
    {
        FileInfo file = Write(content.Replace('\'', '"'));
        CommandFailure failure = Assert.Throws<CommandFailure>(() => PartitionFile.ReadReplicas(file, _messages));
        Assert.Contains(error.Replace('\'', '"'), failure.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("Current partition replica assignment\nOLD\n\nProposed partition reassignment configuration\nNEW\n")]
    [InlineData("Proposed partition reassignment configuration\r\nNEW")]
    [InlineData("{\"current\":OLD,\"proposed\":NEW}")]
    public void The_proposal_is_read_from_the_output_of_generate(string output)
    {
        FileInfo file = Write(output.Replace("OLD", Plan(1)).Replace("NEW", Plan(2)));
        Assert.Equal([2], Assert.Single(PartitionFile.ReadReplicas(file, _messages)).Replicas);

        static string Plan(int broker) => PartitionFile.Write([new(new TopicPartition("a", 0), [broker])]);
    }

    private FileInfo Write(string content)
    {
        File.WriteAllText(_path, content, new UTF8Encoding(encoderShouldEmitUTF8Identifier: false));
        return new FileInfo(_path);
    }
}
