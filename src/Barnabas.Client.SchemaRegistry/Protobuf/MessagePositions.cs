using System.Buffers.Text;
using Google.Protobuf.Reflection;

namespace Barnabas.Client.SchemaRegistry;

/// <summary>
/// The positions of the message types in a registered Protobuf schema, such as <c>1.0</c> for the first type inside the
/// second one of the file. Registries return schemas as the text of a <c>.proto</c> file or, like the serializers send
/// them, as a file descriptor in base64.
/// </summary>
internal static class MessagePositions
{
    /// <summary>Returns the position of each message type by its full name.</summary>
    public static Dictionary<string, string> Of(string schema)
    {
        byte[] descriptor = new byte[schema.Length];
        return Convert.TryFromBase64String(schema, descriptor, out int length)
            ? OfDescriptor(FileDescriptorProto.Parser.ParseFrom(descriptor, 0, length))
            : OfText(schema);
    }

    /// <summary>
    /// Returns the indexes of a message in a valid text, counting the map entries that it declares. Null if the message
    /// is missing or has moved among the other messages, and for a descriptor.
    /// </summary>
    public static List<int>? WithEntries(string schema, MessageDescriptor message)
    {
        if (Base64.IsValid(schema))
        {
            return null;
        }

        Schemas.ProtoType scope = Schemas.ProtoFile.Parse(schema).Root;
        List<int> indexes = [];
        foreach (int index in MessageIndexes.Of(message))
        {
            List<Schemas.ProtoType> declared = scope.Types.FindAll(static type => !type.IsEnum);
            if (declared.Where(static type => !type.IsMapEntry).ElementAtOrDefault(index) is not { } inner)
            {
                return null;
            }

            indexes.Add(declared.IndexOf(inner));
            scope = inner;
        }

        return scope.FullName == $".{message.FullName}" ? indexes : null;
    }

    private static Dictionary<string, string> OfText(string text)
    {
        try
        {
            return Schemas.ProtoFile.Parse(text).MessagePaths().DistinctBy(static path => path.Message.FullName)
                .ToDictionary(static path => path.Message.FullName[1..], static path => string.Join('.', path.Path));
        }
        catch (Schemas.InvalidSchemaException failure)
        {
            throw new FormatException($"The registered schema cannot be read: {failure.Message}", failure);
        }
    }

    private static Dictionary<string, string> OfDescriptor(FileDescriptorProto file)
    {
        Dictionary<string, string> positions = new(StringComparer.Ordinal);
        Add(file.MessageType, file.Package.Length > 0 ? file.Package + "." : "", "");
        return positions;

        void Add(IEnumerable<DescriptorProto> messages, string outer, string position)
        {
            // Map fields have a message type that the text of the file does not mention.
            int index = 0;
            foreach (DescriptorProto message in messages.Where(static proto => proto.Options?.MapEntry != true))
            {
                positions[outer + message.Name] = $"{position}{index}";
                Add(message.NestedType, $"{outer}{message.Name}.", $"{position}{index}.");
                index++;
            }
        }
    }
}
