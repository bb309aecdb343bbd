namespace Barnabas.Schemas;

/// <summary>
/// Finds the messages that the indexes of a record can name. Some serializers, such as Confluent's for Python, count
/// the entry types of maps among the nested messages. A registry prints fields before messages, so the text does not
/// tell how many maps were declared before a message.
/// </summary>
internal sealed class MessageCandidates(ProtoFile file)
{
    private readonly Dictionary<ProtoType, Scope> _scopes = file.Root.Descendants().Append(file.Root).ToDictionary(
        static type => type,
        static type => new Scope(
            [.. type.Types.Where(static nested => !nested.IsEnum)],
            [.. type.Types.Where(static nested => nested is { IsEnum: false, IsMapEntry: false })],
            type.Fields.Count(static field => field.KeyType is not null)));

    /// <summary>Consumes the indexes. Returns at least one message, first the one by our own numbering.</summary>
    public List<ProtoType> Read(ref ReadOnlySpan<byte> data)
    {
        BinaryInput input = new(data);
        long steps = input.ZigZag();
        List<ProtoType> types = [file.Root];
        for (long step = 0; step < Math.Max(1, steps); step++)
        {
            long index = steps > 0 ? input.ZigZag() : steps;
            List<ProtoType> inner = [];
            foreach (ProtoType type in types)
            {
                _scopes[type].AddCandidates(index, inner);
            }

            types = inner.Count > 0 ? inner : throw new FormatException("the schema has no such message");
        }

        data = input.Rest;
        return types;
    }

    /// <param name="Declared">Includes the entry types that the text spells out.</param>
    private sealed record Scope(ProtoType[] Declared, ProtoType[] Messages, int Maps)
    {
        public void AddCandidates(long index, List<ProtoType> found)
        {
            ProtoType? literal = (ulong)index < (ulong)Declared.Length ? Declared[index] : null;
            if (literal is { IsMapEntry: false })
            {
                found.Add(literal);
            }

            for (long at = Math.Min(index, Messages.Length - 1); at >= 0 && index - at <= Maps; at--)
            {
                if (Messages[at] != literal)
                {
                    found.Add(Messages[at]);
                }
            }
        }
    }
}
