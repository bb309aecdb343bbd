using System.Text.Json;

namespace Barnabas.Cli;

/// <summary>
/// Part of the metadata, presented as a file or a folder. The content of a folder is created on demand.
/// </summary>
internal sealed class MetadataNode
{
    private readonly Func<IEnumerable<(string Name, MetadataNode Node)>>? _children;
    private readonly string? _text;
    private SortedDictionary<string, MetadataNode>? _listed;

    private MetadataNode(string? text, Func<IEnumerable<(string Name, MetadataNode Node)>>? children)
    {
        _text = text;
        _children = children;
    }

    public bool IsFolder => _children is not null;

    /// <summary>The content of a file. A znode can be a folder and have content.</summary>
    public string? Text => _text;

    /// <summary>By name; empty for a file.</summary>
    public IReadOnlyDictionary<string, MetadataNode> Children => _listed ??= List();

    public static MetadataNode File(string text) => new(text, null);

    public static MetadataNode Folder(
        Func<IEnumerable<(string Name, MetadataNode Node)>> children, string? text = null) => new(text, children);

    public static MetadataNode Folder(params (string Name, MetadataNode Node)[] children) => Folder(() => children);

    /// <summary>The content, that of folders indented by two spaces below their names.</summary>
    public void Print(TextWriter output, int depth = 0)
    {
        string indent = new(' ', depth * 2);
        if (_text is not null)
        {
            output.WriteEscapedLine(indent + _text);
        }

        foreach ((string name, MetadataNode child) in Children)
        {
            output.WriteEscapedLine($"{indent}{name}:");
            child.Print(output, depth + 1);
        }
    }

    /// <summary>A file as a string, a folder as an object, in which its own content has an empty name.</summary>
    public void Write(Utf8JsonWriter json)
    {
        if (!IsFolder)
        {
            json.WriteStringValue(_text);
            return;
        }

        json.WriteStartObject();
        if (_text is not null)
        {
            json.WriteString("", _text);
        }

        foreach ((string name, MetadataNode child) in Children)
        {
            json.WritePropertyName(name);
            child.Write(json);
        }

        json.WriteEndObject();
    }

    private SortedDictionary<string, MetadataNode> List()
    {
        SortedDictionary<string, MetadataNode> listed = new(StringComparer.Ordinal);
        foreach ((string name, MetadataNode node) in _children?.Invoke() ?? [])
        {
            listed[name] = node;
        }

        return listed;
    }
}
