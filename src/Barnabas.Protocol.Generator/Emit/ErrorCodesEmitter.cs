namespace Barnabas.Protocol.Generator;

/// <summary>Emits <c>ForEachErrorCode</c> for a response, and for those of its structs that have error codes.</summary>
internal sealed class ErrorCodesEmitter(MessageSchema message, CodeWriter code)
{
    private const string CodeType = "global::Barnabas.Kernel.ErrorCode";

    public void Emit(StructSchema owner)
    {
        if (message.Kind != "response" || (owner != message.Body && !owner.Fields.Exists(HasCodes)))
        {
            return;
        }

        code.Line();
        code.Open($"public void ForEachErrorCode(global::System.Action<{CodeType}> action)");
        foreach (FieldSchema field in owner.Fields.Where(HasCodes))
        {
            if (!field.Type.IsStruct)
            {
                code.Line($"action(({CodeType}){field.Name});");
            }
            else if (field.Type.IsArray)
            {
                code.Open($"for (int i = 0; i < {field.Name}?.Count; i++)");
                code.Line($"{field.Name}[i].ForEachErrorCode(action);");
                code.Close();
            }
            else
            {
                code.Line($"{field.Name}?.ForEachErrorCode(action);");
            }
        }

        code.Close();
    }

    // TopicConfigErrorCode only says why CreateTopics does not return the configuration of a topic that it created.
    private bool HasCodes(FieldSchema field) => field.Type.IsStruct
        ? message.FindStruct(field.Type.Name)!.Fields.Exists(HasCodes)
        : field.Name is "ErrorCode" or "PartitionErrorCode" or "AcknowledgeErrorCode";
}
