namespace Barnabas.Registry;

/// <summary>A soft deletion hides versions and keeps their ids readable. A permanent one can only follow it.</summary>
internal static class Deletion
{
    public static Decision OfSubject(ApiCall call, Subject subject)
    {
        List<SchemaVersion> all = call.VersionsOf(subject, withDeleted: true);
        List<SchemaVersion> live = all.FindAll(static version => !version.IsDeleted);
        bool isPermanent = call.Request.Flag("permanent");
        call.RequireWritable(subject);
        if (isPermanent != (live is []))
        {
            throw WrongState(
                isPermanent ? RegistryError.SubjectNotSoftDeleted : RegistryError.SubjectSoftDeleted,
                $"Subject '{subject}'",
                isPermanent);
        }

        List<SchemaVersion> deleted = isPermanent ? all : live;
        RequireUnreferenced(call, [.. deleted], isPermanent);
        JsonObject? value = isPermanent ? null : new() { ["subject"] = $"{subject}", ["version"] = all[^1].Version };
        return Decision.Write(
            deleted.Select(static version => version.Version).ToJson(),
            subject,
            $"{Verb(isPermanent)} {subject}",
            [
                .. isPermanent ? all.SelectMany(static version => RegistryRecord.Tombstones(version.RecordKeys)) : [],
                RegistryRecord.OfSubject(RegistryRecord.DeleteSubjectType, subject, value),
                .. call.State.Configs.Tombstones(subject),
                .. call.State.Modes.Tombstones(subject),
            ],
            addedVersions: isPermanent ? -all.Count : 0);
    }

    public static Decision OfVersion(ApiCall call, Subject subject, string number)
    {
        bool isPermanent = call.Request.Flag("permanent");
        SchemaVersion version =
            call.VersionOf(subject, number, isPermanent || ApiCall.ParseVersion(number) is not null);
        call.RequireWritable(subject);
        if (isPermanent != version.IsDeleted)
        {
            throw WrongState(
                isPermanent ? RegistryError.VersionNotSoftDeleted : RegistryError.VersionSoftDeleted,
                $"Version {version.Version} of '{subject}'",
                isPermanent);
        }

        RequireUnreferenced(call, [version], isPermanent);
        return Decision.Write(
            version.Version,
            subject,
            $"{Verb(isPermanent)} {version.Key}",
            isPermanent
                ? [.. RegistryRecord.Tombstones(version.RecordKeys)]
                : [Rewrite(version, isDeleted: true), .. KeepPrecedence(call, version)],
            addedVersions: isPermanent ? -1 : 0);
    }

    private static RegistryRecord Rewrite(SchemaVersion version, bool isDeleted)
    {
        JsonObject value = version.ReadValue();
        value["deleted"] = isDeleted;
        return new RegistryRecord(version.RecordKeys[^1], value.ToBytes());
    }

    /// <summary>
    /// If another registry gave one id to different schemas, the last record wins. So the records that followed a
    /// rewritten one are written again too, which also keeps their order through compaction.
    /// </summary>
    private static IEnumerable<RegistryRecord> KeepPrecedence(ApiCall call, SchemaVersion rewritten)
    {
        List<SchemaVersion> later =
            [.. call.State.WithId(rewritten.Subject.Context, rewritten.Id).TakeWhile(other => other != rewritten)];
        SchemaContent own = rewritten.ReadContent();
        return later.Exists(Differs) ? later.Select(static other => Rewrite(other, other.IsDeleted)).Reverse() : [];

        bool Differs(SchemaVersion other)
        {
            call.CheckDeadline();
            return !DataContract.AreIdentical(other.ReadContent(), own);
        }
    }

    private static string Verb(bool isPermanent) => isPermanent ? "permanently deleted" : "soft-deleted";

    private static RegistryException WrongState(RegistryError error, string what, bool isPermanent) => new(
        error,
        isPermanent
            ? $"{what} must be soft deleted before it is deleted permanently."
            : $"{what} is soft deleted already. Use permanent=true to remove it.");

    /// <summary>Records with a soft-deleted schema can still be read, so that keeps its references too.</summary>
    private static void RequireUnreferenced(ApiCall call, HashSet<SchemaVersion> deleted, bool isPermanent)
    {
        foreach (SchemaVersion version in deleted)
        {
            if (call.State.ReferrersOf(version.Key)
                .FirstOrDefault(other => (isPermanent || !other.IsDeleted) && !deleted.Contains(other)) is { } referrer)
            {
                string name = call.CanSee(referrer.Subject) ? $"{referrer.Key}" : $"schema {referrer.Id}";
                throw new RegistryException(
                    RegistryError.Referenced,
                    $"There is a reference to {version.Key} in {name}, which must be {Verb(isPermanent)} first.");
            }
        }
    }
}
