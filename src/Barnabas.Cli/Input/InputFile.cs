using System.Buffers;
using System.Text;
using System.Text.Unicode;
using Barnabas.Configuration;

namespace Barnabas.Cli;

/// <summary>
/// Reads the text files that users give to commands. All commands read them here, so that each accepts the same
/// encodings and pipes, has a size limit, and names the file in its errors.
/// </summary>
internal static class InputFile
{
    /// <summary>A configuration has a few kilobytes; a much larger file must be something else.</summary>
    public const int PropertiesBytesMax = 4 * 1024 * 1024;

    /// <summary>For JSON and CSV files with partitions: about two million of them.</summary>
    public const int PartitionsBytesMax = 256 * 1024 * 1024;

    /// <summary>Reads a properties file. The caller reports its problems and warnings.</summary>
    /// <exception cref="CommandFailure">The file cannot be read, is too large, or is not text.</exception>
    public static PropertiesFile ReadProperties(FileInfo file)
    {
        ReadOnlySpan<byte> content = ReadBytes(file, PropertiesBytesMax, "a properties file");
        RequireText(file, content);
        return PropertiesFile.Parse(content);
    }

    /// <summary>Reads a properties file, and prints its warnings.</summary>
    /// <exception cref="CommandFailure">The file or one of its lines cannot be read.</exception>
    public static IReadOnlyDictionary<string, PropertyEntry> ReadEntries(FileInfo file, Messages messages)
    {
        PropertiesFile parsed = ReadProperties(file);
        if (parsed.Problems.Count > 0)
        {
            throw new CommandFailure($"{file}: {parsed.Problems[0]}");
        }

        foreach (ConfigProblem warning in parsed.Warnings)
        {
            messages.WarningOnce($"{file}: {warning}");
        }

        return parsed.Entries;
    }

    /// <summary>Reads a JSON or CSV file with partitions.</summary>
    /// <exception cref="CommandFailure">The file cannot be read, is too large, or is not text.</exception>
    public static string ReadPartitions(FileInfo file, Messages messages)
    {
        ReadOnlySpan<byte> content = ReadBytes(file, PartitionsBytesMax, "a file with partitions");
        RequireText(file, content);
        return Decode(file, content, messages.WarningOnce);
    }

    /// <summary>Reads UTF-8, UTF-16 or UTF-32. Other bytes are read as ISO-8859-1, with a warning.</summary>
    /// <param name="kind">What the file is, for the error about its size: "a payload file".</param>
    /// <exception cref="CommandFailure">The file cannot be read, or is too large.</exception>
    public static string ReadText(FileInfo file, int bytesMax, string kind, Action<string> warn) =>
        Decode(file, ReadBytes(file, bytesMax, kind), warn);

    private static ReadOnlySpan<byte> ReadBytes(FileInfo file, int bytesMax, string kind)
    {
        try
        {
            using FileStream input = new(file.FullName, FileMode.Open, FileAccess.Read, FileShare.ReadWrite, 0);
            long length = input.CanSeek ? input.Length : 0;
            if (length <= bytesMax)
            {
                // Pipes and devices have no length, so the limit is also checked while reading.
                ArrayBufferWriter<byte> content = new(Math.Max((int)length + 1, 4096));
                while (content.WrittenCount <= bytesMax)
                {
                    int count = input.Read(content.GetSpan());
                    if (count == 0)
                    {
                        return content.WrittenSpan;
                    }

                    content.Advance(count);
                }
            }

            throw new CommandFailure($"{file} is larger than {bytesMax} bytes, the limit for {kind}");
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            string reason = Directory.Exists(file.FullName) ? "it is a directory" : error.Message;
            throw new CommandFailure($"cannot read {file}: {reason}");
        }
    }

    private static void RequireText(FileInfo file, ReadOnlySpan<byte> content)
    {
        string? found = content switch
        {
            [(byte)'P', (byte)'K', 3, 4, ..] => "a ZIP archive or a workbook; unpack it or save it as text",
            [0x1F, 0x8B, ..] => "compressed with gzip; unpack it",
            _ when TextEncodings.DetectWide(content) is null && content.IndexOf((byte)0) is >= 0 and int at =>
                $"not text in UTF-8 or UTF-16: line {LineAt(content, at)} contains a zero byte",
            _ => null,
        };
        if (found is not null)
        {
            throw new CommandFailure($"{file} is {found}");
        }
    }

    private static string Decode(FileInfo file, ReadOnlySpan<byte> content, Action<string> warn)
    {
        if (TextEncodings.DetectWide(content) is { } wide)
        {
            return TextEncodings.TryDecode(content, wide) ?? throw new CommandFailure(
                $"{file} begins as {TextEncodings.NameOf(wide)} but is not valid in that encoding; save it as UTF-8");
        }

        content = content.StartsWith(Encoding.UTF8.Preamble) ? content[Encoding.UTF8.Preamble.Length..] : content;
        if (Utf8.IsValid(content))
        {
            return Encoding.UTF8.GetString(content);
        }

        int valid = 0;
        while (Rune.DecodeFromUtf8(content[valid..], out _, out int length) == OperationStatus.Done)
        {
            valid += length;
        }

        warn($"{file}: line {LineAt(content, valid)} is not valid UTF-8, so the file is read as ISO-8859-1");
        return Encoding.Latin1.GetString(content);
    }

    private static int LineAt(ReadOnlySpan<byte> content, int position) => content[..position].Count((byte)'\n') + 1;
}
