using Barnabas.Configuration;

namespace Barnabas.Cli;

/// <summary>The environment and the files of this machine, for config providers.</summary>
internal sealed class ProvidedValues : IProvidedValues
{
    private const int FileBytesMax = 1024 * 1024;

    /// <summary>As many as Linux follows.</summary>
    private const int LinksMax = 40;

    private static readonly char[] Separators = ['/', Path.DirectorySeparatorChar];

    public string? ReadEnvironment(string name) => Environment.GetEnvironmentVariable(name);

    public bool TryReadFile(string path, IReadOnlyList<string> allowed, out string text)
    {
        try
        {
            if (allowed.Count > 0)
            {
                string file = WithoutLinks(path);
                if (!allowed.Any(root => IsWithin(file, WithoutLinks(root))))
                {
                    text = $"{path} is not below allowed.paths";
                    return false;
                }

                path = file;
            }

            text = InputFile.ReadText(
                new FileInfo(path),
                FileBytesMax,
                "a file of a config provider",
                static warning => Console.Error.WriteEscapedLine($"warning: {warning}"));
            return true;
        }
        catch (Exception failure) when (
            failure is CommandFailure or IOException or UnauthorizedAccessException or ArgumentException)
        {
            text = failure.Message;
            return false;
        }
    }

    private static bool IsWithin(string file, string root) =>
        file == root
        || file.StartsWith(root.TrimEnd(Separators) + Path.DirectorySeparatorChar, StringComparison.Ordinal);

    /// <summary>
    /// The path that the system really opens: mounted secrets are links, and a link could lead out of an allowed
    /// directory.
    /// </summary>
    private static string WithoutLinks(string path)
    {
        string full = Path.GetFullPath(path);
        string resolved = Path.GetPathRoot(full)!;
        Stack<string> open = new(full[resolved.Length..].Split(Separators).Reverse());
        for (int links = 0; open.TryPop(out string? name);)
        {
            string next = Path.GetFullPath(Path.Combine(resolved, name));
            if (new FileInfo(next).LinkTarget is not { } target)
            {
                resolved = next;
                continue;
            }

            if (++links > LinksMax)
            {
                throw new IOException($"{path} has too many symbolic links");
            }

            string root = Path.GetPathRoot(target) ?? "";
            resolved = root.Length > 0 ? Path.GetFullPath(root, resolved) : resolved;
            foreach (string part in target[root.Length..].Split(Separators).Reverse())
            {
                open.Push(part);
            }
        }

        return resolved;
    }
}
