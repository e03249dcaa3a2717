"""What the text of a program proves about its data. Each answer errs on the side of "no"."""
import ast

ADDING_METHODS = {"append", "extend", "add", "clear"}
EMPTY_TYPES = {"list", "set", "dict", "deque", "defaultdict", "Counter", "int"}
OUTPUT = {"print", "pprint", "debug", "info", "warning", "error", "critical", "log"}
PURE_FUNCTIONS = {"len", "str", "repr", "format", "join", "round", "list", "dict", "items", "reversed", "now", "time"}
REFLECTION = {"vars", "__dict__", "globals", "eval", "exec", "setattr", "__setattr__", "__getattribute__", "attrgetter"}


class Use:
    """What the code does with a name in one place."""

    ADD = "x.append(a), x += a"
    RESET = "x = []"
    SET_ITEM = "x[k] = a"
    ADD_TO_ITEM = "x[k].append(a), x[k] += a"
    RESET_ITEM = "x[k] = []"
    FIND_KEY = "k in x"
    PRINT = "print(x)"
    READ = "anything else"

    BY_KEY = {SET_ITEM, ADD_TO_ITEM, RESET_ITEM}


def is_write_only(uses):
    """A dictionary whose items are added to keeps its keys, so the code may look for them."""
    if Use.ADD_TO_ITEM in uses:
        return Use.RESET in uses and not uses & {Use.READ, Use.ADD, Use.SET_ITEM}
    return Use.RESET in uses and bool(uses & {Use.ADD, *Use.BY_KEY}) and not uses & {Use.READ, Use.FIND_KEY}


def name_of(node):
    """Returns the last name of `a.b.c` or of `c`, or else an empty text."""
    return node.attr if isinstance(node, ast.Attribute) else node.id if isinstance(node, ast.Name) else ""


def is_singleton(node):
    is_type = isinstance(node, ast.Call) and name_of(node.func) == "type"
    return isinstance(node, ast.Constant) or name_of(node).isupper() or is_type


def is_called(node):
    return isinstance(node.parent, ast.Call) and node.parent.func is node


def is_added_to(node):
    parent = node.parent
    if isinstance(parent, ast.AugAssign):
        return parent.target is node and isinstance(parent.op, ast.Add)
    return name_of(parent) in ADDING_METHODS and is_called(parent) and isinstance(parent.parent.parent, ast.Expr)


def value_assigned_to(node):
    """Returns None unless `node` is assigned a value that no other target shares."""
    parent = node.parent
    if isinstance(parent, ast.Tuple):
        values = value_assigned_to(parent)
        if isinstance(values, ast.Tuple) and len(values.elts) == len(parent.elts):
            return values.elts[parent.elts.index(node)]
    elif isinstance(parent, ast.AnnAssign) and parent.target is node:
        return parent.value
    elif isinstance(parent, ast.Assign) and node in parent.targets:
        if len(parent.targets) == 1 or isinstance(parent.value, ast.Constant):
            return parent.value
    return None


def is_fresh(value):
    """Returns true for a constant, or a container to which nothing else refers."""
    if isinstance(value, ast.Call):
        has_no_data = all(name_of(part) in EMPTY_TYPES for part in [value.func, *value.args])
        return has_no_data and all(option.arg == "maxlen" for option in value.keywords)
    if isinstance(value, ast.Dict):
        return all(map(is_fresh, value.values))
    if isinstance(value, ast.DictComp):
        return is_fresh(value.value)
    return isinstance(value, (ast.Constant, ast.List))


def is_pure(expression):
    for node in ast.walk(expression):
        if isinstance(node, ast.NamedExpr) or (isinstance(node, ast.Call) and name_of(node.func) not in PURE_FUNCTIONS):
            return False
    return True


def function_around(node):
    while not isinstance(node, (ast.FunctionDef, ast.Module)):
        node = node.parent
    return node


def leaks_variable(loop):
    """Returns true if code outside a for loop may see its variable."""
    variables = {name_of(node) for node in ast.walk(loop.target)}
    outside = set(ast.walk(function_around(loop))) - set(ast.walk(loop))
    return "self" in variables or any(isinstance(node, ast.Name) and node.id in variables for node in outside)


class Source:
    """The syntax of all modules of a program."""

    def __init__(self, texts):
        self.nodes = [ast.parse(text) for text in texts]
        for node in self.nodes:
            for child in ast.iter_child_nodes(node):
                child.parent = node
                self.nodes.append(child)
        self.functions = {}
        for function in self.all(ast.FunctionDef):
            self.functions.setdefault(function.name, []).append(function)

    def all(self, *kinds):
        return [node for node in self.nodes if isinstance(node, kinds)]

    def imported_modules(self):
        names = [alias.name for node in self.all(ast.Import) for alias in node.names]
        return names + [node.module for node in self.all(ast.ImportFrom) if node.module]

    def has_default_pickling(self):
        hooks = {"__getstate__", "__setstate__", "__reduce__", "__reduce_ex__"}
        return hooks.isdisjoint(self.functions)

    def ignores_identity(self):
        """Returns true if the code cannot tell a tuple from an equal copy."""
        for node in self.all(ast.Compare):
            if any(isinstance(operator, (ast.Is, ast.IsNot)) for operator in node.ops):
                if not any(map(is_singleton, [node.left, *node.comparators])):
                    return False
        return all(name_of(call.func) not in ("id", "is_", "is_not") for call in self.all(ast.Call))

    def write_only_names(self):
        """Returns the attributes and the variables that the code adds to and at most prints, each
        with its uses. All things of one name count as one, whichever object or function has them.
        """
        nodes = self.all(ast.Attribute, ast.Name)
        if any(self.is_reflection(node) and not self.is_printed(node) for node in nodes):
            return {}, {}
        attributes, variables = {}, {}
        for node in nodes:
            names = attributes if isinstance(node, ast.Attribute) else variables
            uses = names.setdefault(name_of(node), set())
            if Use.READ not in uses:
                uses.add(self.use_of(node))
        return [{name: uses for name, uses in names.items() if is_write_only(uses)} for names in (attributes, variables)]

    def is_reflection(self, node):
        """Returns true if `node` may reach data without naming it. Looking up a method does not."""
        if name_of(node) != "getattr":
            return name_of(node) in REFLECTION
        call = node.parent
        if is_called(call):
            return False
        targets = call.parent.targets if isinstance(call.parent, ast.Assign) else []
        return not (targets and any(name_of(other.func) == name_of(targets[0]) for other in self.all(ast.Call)))

    def use_of(self, node):
        parent = node.parent
        if is_added_to(node):
            return Use.ADD
        if is_fresh(value_assigned_to(node)):
            return Use.RESET
        if isinstance(parent, ast.Subscript) and parent.value is node:
            if is_added_to(parent):
                return Use.ADD_TO_ITEM
            if value := value_assigned_to(parent):
                return Use.RESET_ITEM if is_fresh(value) else Use.SET_ITEM
            # Any other entry may have been dropped.
            if not isinstance(parent.slice, ast.Slice) and ast.unparse(parent.slice) != "-1":
                return Use.READ
        if name_of(parent) == "setdefault" and is_called(parent) and is_added_to(parent.parent):
            return Use.ADD_TO_ITEM if all(map(is_fresh, parent.parent.args[1:])) else Use.READ
        if isinstance(parent, ast.Compare) and parent.comparators == [node] and isinstance(parent.ops[0], (ast.In, ast.NotIn)):
            return Use.FIND_KEY
        return Use.PRINT if self.is_printed(node) else Use.READ

    def is_printed(self, node):
        while not isinstance(node, ast.stmt):
            node = node.parent
        # Only the screen calls status(), unless the code names it.
        if getattr(function_around(node), "name", "") == "status":
            return all(other.attr != "status" for other in self.all(ast.Attribute))
        return self.only_prints(node)

    def only_prints(self, statement, callers=()):
        """Returns true if `statement` has no effect besides its output."""
        if isinstance(statement, (ast.If, ast.For)):
            if not all(self.only_prints(inner, callers) for inner in statement.body + statement.orelse):
                return False
            if isinstance(statement, ast.If):
                return is_pure(statement.test)
            return is_pure(statement.iter) and not leaks_variable(statement)
        if not isinstance(statement, ast.Expr):
            return isinstance(statement, ast.Pass)
        call = statement.value
        if not isinstance(call, ast.Call):
            return isinstance(call, ast.Constant)
        name = name_of(call.func)
        if name in self.functions and name not in callers:
            body = [inner for function in self.functions[name] for inner in function.body]
            is_output = all(self.only_prints(inner, (*callers, name)) for inner in body)
        else:
            is_output = name in OUTPUT or name_of(getattr(call.func, "value", None)) in ("stdout", "stderr")
        return is_output and all(map(is_pure, ast.iter_child_nodes(call)))
