using System.Text.Json;
using System.Text.Unicode;

namespace Barnabas.Registry;

/// <summary>
/// The usual record of a version: one without references, metadata, rules or unknown fields. It is read in one pass,
/// because building JSON nodes would take most of the time of a start.
/// </summary>
internal readonly record struct PlainSchemaRecord(VersionKey Key, int Id, bool IsDeleted)
{
    private enum Member
    {
        Other,
        KeyType,
        Subject,
        Version,
        Magic,
        Id,
        Guid,
        SchemaType,
        Schema,
        Deleted,
    }

    /// <summary>Null for every other record, also a malformed one.</summary>
    public static PlainSchemaRecord? TryRead(RegistryRecord record)
    {
        try
        {
            return Scan(record.Key) is { IsSchemaKey: true, Subject: { } subject, Version: { } version }
                && record.Value is not null && Scan(record.Value) is { Id: { } id } value
                ? new(new VersionKey(Subject.Parse(subject), version), id, value.IsDeleted)
                : null;
        }
        catch (Exception failure) when (failure is JsonException or FormatException)
        {
            return null;
        }
    }

    private static Members? Scan(ReadOnlySpan<byte> utf8)
    {
        Utf8JsonReader json = new(utf8);
        // The reader checks neither the encoding nor the surrogates of a string that is skipped.
        if (!Utf8.IsValid(utf8) || utf8.IndexOf("\\u"u8) >= 0
            || !json.Read() || json.TokenType != JsonTokenType.StartObject)
        {
            return null;
        }

        Members members = default;
        for (int seen = 0; json.Read() && json.TokenType == JsonTokenType.PropertyName;)
        {
            Member member = MemberOf(json.ValueSpan);
            int bit = 1 << (int)member;
            if ((seen & bit) != 0 || !json.Read() || Add(members, member, ref json) is not { } more)
            {
                return null;
            }

            (members, seen) = (more, seen | bit);
        }

        return json.Read() ? null : members;
    }

    private static Members? Add(Members members, Member member, ref Utf8JsonReader json) =>
        (member, json.TokenType) switch
        {
            (Member.KeyType, JsonTokenType.String) =>
                members with { IsSchemaKey = json.ValueTextEquals(RegistryRecord.SchemaType) },
            (Member.Subject, JsonTokenType.String) => members with { Subject = json.GetString() },
            (Member.Version, JsonTokenType.Number) => members with { Version = json.GetInt32() },
            (Member.Id, JsonTokenType.Number) => members with { Id = json.GetInt32() },
            (Member.Deleted, JsonTokenType.True) => members with { IsDeleted = true },
            (Member.Deleted, JsonTokenType.False) or (Member.Magic, JsonTokenType.Number) => members,
            (Member.Guid or Member.SchemaType or Member.Schema, JsonTokenType.String) => members,
            _ => null,
        };

    private static Member MemberOf(ReadOnlySpan<byte> name) =>
        name.SequenceEqual("keytype"u8) ? Member.KeyType
        : name.SequenceEqual("subject"u8) ? Member.Subject
        : name.SequenceEqual("version"u8) ? Member.Version
        : name.SequenceEqual("magic"u8) ? Member.Magic
        : name.SequenceEqual("id"u8) ? Member.Id
        : name.SequenceEqual("guid"u8) ? Member.Guid
        : name.SequenceEqual("schemaType"u8) ? Member.SchemaType
        : name.SequenceEqual("schema"u8) ? Member.Schema
        : name.SequenceEqual("deleted"u8) ? Member.Deleted
        : Member.Other;

    private readonly record struct Members(bool IsSchemaKey, string? Subject, int? Version, int? Id, bool IsDeleted);
}
