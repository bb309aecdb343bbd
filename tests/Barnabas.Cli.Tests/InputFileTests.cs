using System.Text;

namespace Barnabas.Cli.Tests;

/// <summary>The encodings and sizes of the files and streams that commands read.</summary>
public sealed class InputFileTests : IDisposable
{
    private readonly string _path = Path.GetTempFileName();
    private readonly Messages _messages = new(OutputFormat.Text);

    public void Dispose() => File.Delete(_path);

    [Theory]
    [InlineData("utf-8", false)]
    [InlineData("utf-8", true)]
    [InlineData("utf-16", true)]
    [InlineData("utf-16", false)]
    [InlineData("utf-16BE", true)]
    [InlineData("utf-16BE", false)]
    [InlineData("utf-32", true)]
    [InlineData("utf-32BE", true)]
    public async Task Files_and_streams_may_be_in_any_Unicode_encoding(string name, bool hasMark)
    {
        const string Text = "client.id=orders\r\n# bestände €\r\n";
        Encoding encoding = Encoding.GetEncoding(name);
        byte[] content = [.. hasMark ? encoding.Preamble : [], .. encoding.GetBytes(Text)];
        Assert.Equal(Text, InputFile.ReadPartitions(Write(content), _messages));
        Assert.Equal("orders", InputFile.ReadEntries(Write(content), _messages)["client.id"].Value);
        Assert.Equal(Text, Encoding.UTF8.GetString(await ConvertAsync(content)).TrimStart('\uFEFF'));
    }

    [Theory]
    [InlineData(new byte[] { 0, 0, 0, 1, 10, 0, 0, 0, 2, 10 })]
    [InlineData(new byte[] { 97, 0, 98, 0, 99, 0, 10, 100, 0, 10 })]
    [InlineData(new byte[] { 0xE4, 10 })]
    [InlineData(new byte[] { 0xFF })]
    [InlineData(new byte[0])]
    public async Task Lines_of_other_bytes_are_not_converted(byte[] content) =>
        Assert.Equal(content, await ConvertAsync(content));

    [Fact]
    public void Other_text_is_read_as_Latin_1_with_a_warning()
    {
        List<string> warnings = [];
        FileInfo file = Write(Encoding.Latin1.GetBytes("a\nbestände"));
        Assert.Equal("a\nbestände", InputFile.ReadText(file, 100, "it", warnings.Add));
        Assert.Equal([$"{_path}: line 2 is not valid UTF-8, so the file is read as ISO-8859-1"], warnings);
    }

    [Theory]
    [InlineData("workbook", new byte[] { 0x50, 0x4B, 3, 4, 20, 0 })]
    [InlineData("gzip", new byte[] { 0x1F, 0x8B, 8, 0 })]
    [InlineData("line 2 contains a zero byte", new byte[] { 97, 10, 0, 0, 0, 0 })]
    [InlineData("begins as UTF-16 but is not valid", new byte[] { 0xFF, 0xFE, 97, 0, 98 })]
    public void Content_that_is_not_text_is_named(string error, byte[] content)
    {
        FileInfo file = Write(content);
        Assert.Contains(error, Assert.Throws<CommandFailure>(() => InputFile.ReadPartitions(file, _messages)).Message);
        Assert.Contains(error, Assert.Throws<CommandFailure>(() => InputFile.ReadEntries(file, _messages)).Message);
    }

    [Fact]
    public void An_endless_file_ends_at_the_limit() => Assert.Equal(
        "/dev/zero is larger than 4194304 bytes, the limit for a properties file",
        Assert.Throws<CommandFailure>(() => InputFile.ReadProperties(new FileInfo("/dev/zero"))).Message);

    [Theory]
    [InlineData(InputFile.PropertiesBytesMax, "topics", "--list", "--command-config")]
    [InlineData(InputFile.PropertiesBytesMax, "configs", "--alter", "--topic", "t", "--add-config-file")]
    [InlineData(InputFile.PartitionsBytesMax, "delete-records", "--offset-json-file")]
    [InlineData(InputFile.PartitionsBytesMax, "consumer-groups", "--reset-offsets", "--group", "g", "--from-file")]
    public void A_huge_file_is_refused_with_the_limit(int limit, params string[] arguments)
    {
        using (FileStream sparse = File.OpenWrite(_path))
        {
            sparse.SetLength(1L << 30);
        }

        ToolResult result = OwnTool.Run("", [.. arguments, _path, "--bootstrap-server", ClosedPort.Address]);
        Assert.Equal(1, result.ExitCode);
        Assert.StartsWith($"Error: {_path} is larger than {limit} bytes, the limit for ", result.Error);
    }

    [Fact]
    public void A_path_in_UTF_8_keeps_the_name_that_Java_gives_it_and_causes_a_warning()
    {
        string root = Directory.CreateTempSubdirectory("barnabas-cli-").FullName;
        File.WriteAllText(_path, $"""
            process.roles=broker
            node.id=1
            controller.listener.names=CONTROLLER
            controller.quorum.voters=2@{ClosedPort.Address}
            # Données
            log.dirs={root}/données
            """);
        ToolResult result = OwnTool.Run("", "storage", "format", "-t", "MkU3OEVBNTcwNTJENDM2Qg", "-c", _path);
        string[] made = Directory.GetDirectories(root);
        Directory.Delete(root, recursive: true);
        Assert.Equal([$"{root}/donnÃ©es"], made);
        Assert.StartsWith($"warning: {_path}: line 6: 'log.dirs' has UTF-8 characters", result.Error);
    }

    private async Task<byte[]> ConvertAsync(byte[] content)
    {
        await using Stream converted = await Utf8Input.OpenAsync(new MemoryStream(content), _messages, default);
        using MemoryStream result = new();
        await converted.CopyToAsync(result);
        return result.ToArray();
    }

    private FileInfo Write(byte[] content)
    {
        File.WriteAllBytes(_path, content);
        return new FileInfo(_path);
    }
}
