using Barnabas.Client;
using Barnabas.Kernel;
using Barnabas.Protocol;

namespace Barnabas.Cli;

/// <summary>Deletes groups with their offsets.</summary>
internal static class GroupDeletion
{
    public static async Task<int> DeleteAsync(
        KafkaRequests requests,
        IReadOnlyList<string> groups,
        Messages messages,
        bool asJson,
        CancellationToken cancellation)
    {
        List<string> deleted = [];
        bool hasFailed = false;
        foreach (string group in groups)
        {
            DeleteGroupsResponse response = await requests.AskCoordinatorAsync<DeleteGroupsResponse>(
                group,
                new DeleteGroupsRequest { GroupsNames = [group] },
                static answer => (ErrorCode)answer.Results[0].ErrorCode,
                cancellation).ConfigureAwait(false);
            ErrorCode error = (ErrorCode)response.Results[0].ErrorCode;
            if (error == ErrorCode.None)
            {
                deleted.Add(group);
                continue;
            }

            hasFailed = true;
            string why = error == ErrorCode.NonEmptyGroup
                ? "The group is not empty."
                : response.Results[0].ErrorMessage ?? "";
            messages.Error($"Group '{group}' could not be deleted due to: {error}. {why}".TrimEnd(), error);
        }

        if (asJson)
        {
            Console.Out.WriteLine(JsonText.Of(json =>
            {
                json.WriteStartObject();
                json.WriteStartArray("deleted");
                deleted.ForEach(json.WriteStringValue);
                json.WriteEndArray();
                json.WriteEndObject();
            }));
        }
        else if (deleted.Count > 0)
        {
            string names = string.Join(", ", deleted.Select(static group => $"'{group}'"));
            TextOutput.WriteLine($"Deletion of requested consumer groups ({names}) was successful.");
        }

        return hasFailed ? 1 : 0;
    }
}
