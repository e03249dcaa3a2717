"""What the text of a program proves about its data. Each answer errs on the side of "no"."""
import ast


def name_of(node):
    """Returns the last name of `a.b.c` or of `c`, or else an empty text."""
    return node.attr if isinstance(node, ast.Attribute) else node.id if isinstance(node, ast.Name) else ""


def is_singleton(node):
    is_type = isinstance(node, ast.Call) and name_of(node.func) == "type"
    return isinstance(node, ast.Constant) or name_of(node).isupper() or is_type


class Source:
    """The syntax of all modules of a program."""

    def __init__(self, texts):
        self.nodes = [ast.parse(text) for text in texts]
        for node in self.nodes:
            for child in ast.iter_child_nodes(node):
                child.parent = node
                self.nodes.append(child)

    def all(self, *kinds):
        return [node for node in self.nodes if isinstance(node, kinds)]

    def imported_modules(self):
        names = [alias.name for node in self.all(ast.Import) for alias in node.names]
        return names + [node.module for node in self.all(ast.ImportFrom) if node.module]

    def has_default_pickling(self):
        hooks = {"__getstate__", "__setstate__", "__reduce__", "__reduce_ex__"}
        return all(function.name not in hooks for function in self.all(ast.FunctionDef))

    def ignores_identity(self):
        """Returns true if the code cannot tell a tuple from an equal copy."""
        for node in self.all(ast.Compare):
            if any(isinstance(operator, (ast.Is, ast.IsNot)) for operator in node.ops):
                if not any(map(is_singleton, [node.left, *node.comparators])):
                    return False
        return all(name_of(call.func) not in ("id", "is_", "is_not") for call in self.all(ast.Call))
